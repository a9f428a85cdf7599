---
- name: Run the service
  cluster.core.service_config:
    service: "{{ __backup_source_service }}"
    restart_config:
      - "{{ __backup_source_unit }}"
      - "{{ __backup_source_settings }}"
      - "{{ __backup_source_program }}"
      - "{{ backup_source_certificate }}"
      - "{{ backup_source_authority }}"
    reload: false
    canary: true # nodes may restart in parallel, because an interrupted copy can be repeated
    healthy: >-
      python3 -c 'import socket; socket.create_connection(("{{ backup_source_address }}", {{ backup_source_port }}), 1)'
    timeout: 60
