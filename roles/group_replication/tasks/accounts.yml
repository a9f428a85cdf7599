---
- name: Create schemas, and accounts with the required privileges
  cluster.core.mysql_accounts:
    schemas: "{{ group_replication_schemas }}"
    accounts: "{{ __group_replication_logins }}"
    former: "{{ __group_replication_former_accounts }}"
    watcher: "{{ group_replication_watcher }}"
  vars:
    __group_replication_logins: >-
      {%- set found = [] -%}
      {%- for account in group_replication_accounts -%}
      {%- set _ = found.append(account | combine({
            'passwords': lookup('cluster.core.secret', account['secret'], valid=true)})) -%}
      {%- endfor -%}
      {{ found }}
  no_log: true # the arguments contain passwords
