---
- name: Break the file backup service by hand
  hosts: backup_files
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-backup-files
    drift_files:
      - /usr/local/lib/cluster/backup-files/__main__.py
      - /usr/local/lib/cluster/backup-files/cluster_node/base/copy_server.py
      - /etc/systemd/system/cluster-backup-files.service
      - /etc/cluster/backup-files.json
    drift_works: systemctl is-active cluster-backup-files
  tasks:
    - name: Repair a stopped server that requires no certificate
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          sed -i 's/CERT_REQUIRED/CERT_NONE/' /usr/local/lib/cluster/backup-files/cluster_node/base/copy_server.py;
          systemctl stop cluster-backup-files
