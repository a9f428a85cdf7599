---
- name: Set up backups on the nodes that provide database copies
  hosts: backup_source
  gather_facts: true
  become: true
  roles:
    - role: backup_source

- name: Set up backups on the nodes that provide files
  hosts: backup_files
  gather_facts: true
  become: true
  roles:
    - role: backup_files

- name: Set up backups on the nodes that store the backups
  hosts: "{{ 'cluster_role_backup' if 'cluster_role_backup' in groups else 'backup' }}"
  gather_facts: true
  become: true
  roles:
    - role: backup
