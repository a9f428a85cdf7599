---
- name: Run Memcached
  cluster.core.service_config:
    service: memcached
    config: "{{ [__memcached_settings] + ([] if memcached_accounts else __memcached_certificates) }}"
    # If there are accounts (SASL), a running server cannot reload its certificate, so a renewal needs a restart.
    restart_config: "{{ [__memcached_drop_in] + (__memcached_certificates if memcached_accounts else []) }}"
    helpers: ["{{ __memcached_restart }}"]
    healthy: "{{ __memcached_run }} check"

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __memcached_reporter }}"
    restart_config: "{{ __memcached_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: memcached_metrics_seconds > 0
