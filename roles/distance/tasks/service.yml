---
- name: Run the program that delays packets
  cluster.core.service_config:
    service: "{{ __distance_service }}"
    config: ["{{ __distance_rules }}"]
    restart_config: ["{{ __distance_unit }}", "{{ __distance_program }}"]
    healthy: grep -q '^ *{{ __distance_queue }} ' /proc/net/netfilter/nfnetlink_queue
    timeout: 30
