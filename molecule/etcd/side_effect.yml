---
- name: Break an etcd cluster by hand, then try invalid variables
  hosts: etcd
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: etcd
    drift_files: [/etc/cluster/etcd, /etc/systemd/system/etcd.service.d, /usr/local/lib/cluster]
    drift_works: "{{ etcd }} healthy"
    etcd: python3 -IB /usr/local/lib/cluster/etcd
    second: "{{ etcd_members[1]['name'] }}"
  tasks:
    - name: Let a node that lost its data join again
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          [ "$(hostname)" != {{ second }} ] || { systemctl stop etcd; rm -r /var/lib/cluster-etcd/data; systemctl start etcd; }

    - name: Refuse a quota that is not a number
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        etcd_quota_megabytes: a lot
        drift_words: etcd_quota_megabytes

    - name: Change nothing in a correct cluster
      ansible.builtin.include_tasks: ../shared/tasks/no_changes.yml
