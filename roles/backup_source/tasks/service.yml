---
- name: Run the service that sends database copies to backup nodes
  cluster.core.service_config:
    service: "{{ __backup_source_service }}"
    restart_config:
      - "{{ __backup_source_unit }}"
      - "{{ __backup_source_settings }}"
      - "{{ __backup_source_program }}"
      - "{{ backup_source_certificate }}"
      - "{{ backup_source_authority }}"
    reload: false
    canary: true # nodes may restart in parallel, because an interrupted copy can be retried
    healthy: timeout 1 bash -c '</dev/tcp/{{ backup_source_address }}/{{ backup_source_port }}'
    timeout: 60
