---
# This service comes first, because the Sentinels promote a restarted replica only after it has raised the replica's priority.
- name: Run the service that keeps a failover from losing data
  cluster.core.service_config:
    service: "{{ __redis_replica_guard }}"
    restart_config:
      - "{{ __redis_folder }}/node.json"
      - "{{ __redis_program }}"
      - "{{ __redis_units }}/{{ __redis_replica_guard }}.service"
    reload: false
  when: __redis_serves

- name: Run the server
  cluster.core.service_config:
    service: "{{ __redis_server }}"
    config:
      - "{{ __redis_folder }}/server.conf"
      - "{{ __redis_folder }}/server-secrets.conf"
      - "{{ __redis_folder }}/server-users.acl"
      - "{{ __redis_stop_time }}"
      - "{{ redis_certificate }}"
      - "{{ redis_authority }}"
    restart_config: ["{{ __redis_units }}/{{ __redis_server }}.service"]
    healthy: "{{ __redis_run }} sync_progress"
    catch_up: "{{ __redis_run }} sync_progress"
    in_use: "{{ __redis_run }} is_primary"
    timeout: 600 # without progress
  when: __redis_serves

- name: Run Sentinel
  cluster.core.service_config:
    service: "{{ __redis_sentinel }}"
    restart_config:
      - "{{ __redis_folder }}/node.json"
      - "{{ __redis_folder }}/sentinel.conf"
      - "{{ __redis_folder }}/sentinel-secrets.conf"
      - "{{ __redis_folder }}/sentinel-users.acl"
      - "{{ __redis_units }}/{{ __redis_sentinel }}.service"
      - "{{ redis_certificate }}"
      - "{{ redis_authority }}"
    healthy: "{{ __redis_run }} check_sentinel"
    timeout: 60 # Sentinels find each other within seconds
  when: __redis_votes

- name: Run the service that allows writes at only one site
  cluster.core.service_config:
    service: "{{ __redis_site_guard }}"
    restart_config:
      - "{{ __redis_folder }}/node.json"
      - "{{ __redis_program }}"
      - "{{ __redis_units }}/{{ __redis_site_guard }}.service"
    reload: false
  when: redis_site | length > 0

- name: Run the exporter
  cluster.core.service_config:
    service: "{{ __redis_exporter }}"
    restart_config:
      - "{{ __redis_exporter_unit }}"
      - "{{ __redis_exporter_passwords }}"
      - "{{ redis_metrics_certificate }}"
      - "{{ redis_authority }}"
    reload: false
    canary: true
    healthy: timeout 1 bash -c '</dev/tcp/{{ redis_metrics_address }}/{{ redis_metrics_port }}'
    timeout: 30
  when: redis_metrics_seconds > 0
