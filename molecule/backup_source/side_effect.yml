---
- name: Break the backup source service by hand
  hosts: backup_source
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-backup-source
    drift_files:
      - /usr/local/lib/cluster/backup-source/cluster_node/base/copy_server.py
      - /etc/systemd/system/cluster-backup-source.service
      - /etc/cluster/backup-source.json
    drift_works: systemctl is-active cluster-backup-source
  tasks:
    - name: Repair a stopped server that requires no certificate, and one that listens on another port
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "{{ stopped if drift_on_first else other }}"
        stopped: >-
          sed -i 's/CERT_REQUIRED/CERT_NONE/' /usr/local/lib/cluster/backup-source/cluster_node/base/copy_server.py;
          systemctl stop cluster-backup-source
        other: >-
          sed -i 's/"port": [0-9]*/"port": 1/' /etc/cluster/backup-source.json; systemctl restart cluster-backup-source
