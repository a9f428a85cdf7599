---
- name: Run the service that joins the group
  cluster.core.service_config:
    service: "{{ __group_replication_join_service }}"
    restart_config: ["{{ __group_replication_join_unit }}", "{{ __group_replication_join_program }}"]

- name: Start the server as a member of its group
  cluster.core.group_replication:
    name: "{{ group_replication_name }}"
    group: "{{ group_replication_group }}"
    members: "{{ group_replication_nodes }}"
    account: "{{ group_replication_account.name }}"
    passwords: "{{ lookup('cluster.core.secret', group_replication_account.secret, valid=true) }}"
    seeds: "{{ __group_replication_seeds }}"
    config:
      - "{{ __group_replication_config_file }}"
      - "{{ __group_replication_settings_file }}"
      - "{{ __group_replication_seeds_file }}"
      - "{{ __group_replication_drop_in }}"
    join: "{{ __group_replication_join_service }}"
    site: "{{ group_replication_site }}"
  register: __group_replication_result

- name: Apply settings that do not need a restart
  cluster.core.server_settings:
    settings: "{{ __group_replication_all_settings }}"
    my_cnf: "{{ group_replication_my_cnf }}"
    time_zone: "{{ group_replication_time_zone }}"
    config: "{{ __group_replication_settings_file }}"
    pending: "{{ __group_replication_pending_file }}"
    unit: mysql
    client: [mysql, --no-defaults]

- name: Restart MySQL if it still uses an old configuration
  cluster.core.service_config:
    service: mysql
    config: ["{{ group_replication_certificate }}"]
    restart_config:
      ["{{ __group_replication_config_file }}", "{{ __group_replication_pending_file }}", "{{ __group_replication_drop_in }}"]
    healthy: "{{ __group_replication_healthy }}"
    timeout: 600
    roll_back: false # no rollback is needed, because cluster.core.settings_trial has already tested the new settings
    in_use: "{{ __group_replication_is_primary }}"
    before_restart: "{{ lookup('cluster.core.template', 'switch-over.sh.j2') }}"
