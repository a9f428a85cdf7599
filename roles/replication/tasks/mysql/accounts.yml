---
- name: Create schemas, and accounts with the required privileges
  cluster.core.mysql_accounts:
    schemas: "{{ replication_schemas }}"
    accounts: "{{ __replication_logins }}"
    former: "{{ __replication_former_accounts }}"
    watcher: "{{ replication_watcher }}"
  no_log: true # the arguments contain passwords
