---
- name: Break a backup node by hand, then try invalid variables
  hosts: backup
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-backup.target
    drift_files:
      - /etc/cluster/backup.json
      - /etc/cluster/backup.key
      - /etc/cluster/backup-s3.ini
      - /etc/systemd/system/cluster-backup.target
      - /etc/systemd/system/cluster-backup-main-full.timer
      - /usr/local/lib/cluster/backup/__main__.py
    drift_works: systemctl is-active cluster-backup-main-full.timer cluster-backup-main-binlogs.timer
  tasks:
    - name: Repair a changed schedule, a missing key, and the owner of the repository
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          sed -i 's/^OnCalendar=.*/OnCalendar=Tue 05:00/' /etc/systemd/system/cluster-backup-main-full.timer;
          systemctl stop cluster-backup.target; rm -f /etc/cluster/backup.key
          /etc/cluster/backup-s3.ini; chown -R root /srv/cluster-backup

    - name: Refuse an invalid time
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        backup_databases:
          - {name: main, engine: mariadb, mode: replication, domain: 1, nodes: [], full: "25:00", incremental: daily,
             binlogs_seconds: 10, proof: daily, topology: none}

    - name: Make and restore backups, also while the S3 store fails
      ansible.builtin.command:
        argv: "{{ ['python3', '-'] if backup_s3 | default({}) else ['sh', '-c', directory] }}"
        stdin: "{{ lookup('ansible.builtin.file', 'faults.py') }}"
      vars:
        directory: for task in full incremental prove verify; do systemctl start cluster-backup@$task:main.service || exit 1; done
      changed_when: true # it creates backups

- name: Break a standby by hand, then try invalid variables
  hosts: standby
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: mariadb@main
    drift_files:
      - /etc/cluster/standby.json
      - /etc/mysql/standby
      - /etc/systemd/system/cluster-standby@.service
      - /etc/systemd/system/mariadb@main.service.d
      - /usr/local/lib/cluster/standby
    drift_works: python3 -IB /usr/local/lib/cluster/standby healthy main
  tasks:
    - name: Restore a standby that has lost its data and has wrong settings
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_role: standby
        drift_break: >-
          systemctl stop cluster-standby@main mariadb@main; rm -rf /var/lib/cluster-standby/main/data;
          sed -i 's/delay.*/delay": 5,/' /etc/cluster/standby.json

    - name: Repair a standby that lost its delay and stopped replicating, and remove one that is not in the topology
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_role: standby
        drift_break: >-
          mariadb --socket=/run/mysqld/main.sock -e 'STOP SLAVE; CHANGE MASTER TO master_delay = 0';
          systemctl disable --now cluster-standby@main; systemctl enable --now cluster-standby@other
        drift_works: >-
          python3 -IB /usr/local/lib/cluster/standby healthy main && ! systemctl -q is-active cluster-standby@other

    - name: Refuse an unknown setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_role: standby
        standby_databases: >-
          {{ hostvars[inventory_hostname]['standby_databases'] | map('combine', {'settings': {'max_conections': 10}}) }}
