---
- name: Run the service
  cluster.core.service_config:
    service: "{{ __backup_files_service }}"
    restart_config:
      - "{{ __backup_files_unit }}"
      - "{{ __backup_files_settings }}"
      - "{{ __backup_files_program }}"
      - "{{ backup_files_certificate }}"
      - "{{ backup_files_authority }}"
    reload: false
    canary: true # nodes may restart in parallel, because the backup node repeats an interrupted copy
    healthy: >-
      python3 -c 'import socket; socket.create_connection(("{{ backup_files_address }}", {{ backup_files_port }}), 1)'
    timeout: 60
