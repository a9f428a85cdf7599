---
- name: Run keepalived with this configuration
  cluster.core.service_config:
    service: keepalived
    config: "{{ ['/etc/keepalived/keepalived.conf', __keepalived_drop_in] + __keepalived_service_drop_ins }}"
    restart_config: "{{ __keepalived_restart_config }}"
    restart_existing: false
    start_last: true # a new node would claim the virtual IPs while their holder does not know it yet
    check: "{{ __keepalived_check }}"
    healthy: "{{ __keepalived_healthy }}"
    helpers: ["{{ __keepalived_library }}"]
    in_use: "{{ __keepalived_in_use }}"
