---
- name: Break a ZooKeeper ensemble by hand, then try invalid variables
  hosts: zookeeper
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-zookeeper
    drift_files: [/etc/cluster/zookeeper, /etc/systemd/system/cluster-zookeeper.service, /usr/local/lib/cluster]
    drift_works: python3 -IB /usr/local/lib/cluster/zookeeper healthy
    second: "{{ zookeeper_members[1]['name'] }}"
  tasks:
    - name: Let a node that lost its data join again
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          [ "$(hostname)" != {{ second }} ] || { systemctl stop cluster-zookeeper; rm -r /var/lib/cluster-zookeeper/data;
          systemctl start cluster-zookeeper; }

    - name: Refuse an amount of memory that is not a number
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        zookeeper_memory_megabytes: a lot
        drift_words: zookeeper_memory_megabytes

    - name: Change nothing in a correct ensemble
      ansible.builtin.include_tasks: ../shared/tasks/no_changes.yml
