---
- name: Mask sockets that would start the server
  cluster.core.masked_units:
    names: "{{ __replication_engine.sockets }}"
  when: __replication_installed

- name: Start the server and begin replicating
  cluster.core.replication:
    name: "{{ replication_name }}"
    members: "{{ replication_nodes }}"
  register: __replication_result

- name: Apply settings that do not need a restart
  cluster.core.server_settings:
    settings: "{{ __replication_all_settings }}"
    my_cnf: "{{ replication_my_cnf }}"
    time_zone: "{{ replication_time_zone }}"
    config: "{{ __replication_settings_file }}"
    pending: "{{ __replication_pending_file }}"
    unit: "{{ __replication_engine.unit }}"
    client: "{{ __replication_engine.client }}"

- name: Restart a replica if it still uses an old configuration
  cluster.core.service_config:
    service: "{{ __replication_engine.unit }}"
    config: ["{{ replication_certificate }}"]
    restart_config: ["{{ __replication_config_file }}", "{{ __replication_pending_file }}", "{{ __replication_drop_in }}"]
    healthy: "{{ __replication_healthy }}"
    timeout: 600
    roll_back: false # no rollback is needed, because cluster.core.settings_trial has already tested the new settings
    keep_running_if: "{{ __replication_is_primary }}"
  register: __replication_restart

- name: Switch over to a replica if the primary needs a restart
  cluster.core.replication:
    name: "{{ replication_name }}"
    members: "{{ replication_nodes }}"
    replace_primary: "{{ __replication_restart['restart_omitted'] | default(false) }}"
  register: __replication_switchover

- name: Restart the former primary
  cluster.core.service_config:
    service: "{{ __replication_engine.unit }}"
    config: ["{{ replication_certificate }}"]
    restart_config: ["{{ __replication_config_file }}", "{{ __replication_pending_file }}", "{{ __replication_drop_in }}"]
    healthy: "{{ __replication_healthy }}"
    timeout: 600
    roll_back: false # no rollback is needed, because cluster.core.settings_trial has already tested the new settings
  when: __replication_restart['restart_omitted'] | default(false)
