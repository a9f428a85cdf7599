---
- name: Create schemas, and accounts with the required privileges
  cluster.core.mariadb_accounts:
    schemas: "{{ replication_schemas }}"
    accounts: "{{ __replication_logins }}"
    watcher: "{{ replication_watcher }}"
  no_log: true # the arguments contain passwords
