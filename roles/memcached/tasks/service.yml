---
- name: Run Memcached
  cluster.core.service_config:
    service: memcached
    config: "{{ [__memcached_settings] + ([] if memcached_accounts else __memcached_certificates) }}"
    # With accounts, a running server cannot load a certificate.
    restart_config: "{{ [__memcached_drop_in] + (__memcached_certificates if memcached_accounts else []) }}"
    helpers: ["{{ __memcached_restart }}"]
    healthy: "{{ __memcached_run }} check"

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __memcached_reporter }}"
    restart_config: ["{{ __memcached_reporter_unit }}", "{{ __memcached_reporter_program }}"]
    reload: false
    canary: true
  when: memcached_metrics_seconds > 0
