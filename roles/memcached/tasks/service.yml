---
- name: Run Memcached
  cluster.core.service_config:
    service: memcached
    config: "{{ [__memcached_settings] + (__memcached_certificates if __memcached_reloads else []) }}"
    restart_config: "{{ [__memcached_drop_in] + ([] if __memcached_reloads else __memcached_certificates) }}"
    helpers: ["{{ __memcached_restart }}"]
    healthy: "{{ __memcached_run }} check"

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __memcached_reporter }}"
    restart_config: "{{ __memcached_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: memcached_metrics_seconds > 0
