---
- name: Create schemas and accounts, and grant privileges
  cluster.core.mariadb_accounts:
    schemas: "{{ galera_schemas }}"
    accounts: "{{ __galera_accounts_with_passwords }}"
    former: "{{ __galera_former_accounts }}"
    watcher: "{{ galera_watcher }}"
    site: "{{ galera_site }}"
    replication_passwords: >-
      {{ lookup('cluster.core.secret', galera_follower_secret, valid=true) if galera_follower_secret else [] }}
  vars:
    __galera_accounts_with_passwords: >-
      {%- set found = [] -%}
      {%- for account in galera_accounts -%}
      {%- set _ = found.append(account | combine({
            'passwords': lookup('cluster.core.secret', account['secret'], valid=true)})) -%}
      {%- endfor -%}
      {{ found }}
  no_log: true # the arguments contain passwords
  throttle: 1 # the first node creates the accounts, and Galera replicates them to the other nodes
  when: __galera_installed
