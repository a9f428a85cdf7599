---
- name: Run the timer for security updates
  cluster.core.service_config:
    service: "{{ __hardening_timer }}"
    restart_config: # a timer cannot reload
      - "{{ __hardening_timer_drop_in }}"
    canary: true # if the timer starts on the first node, the other nodes can follow in parallel
  when: hardening_updates['enabled']
