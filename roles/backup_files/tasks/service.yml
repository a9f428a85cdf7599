---
- name: Run the service that sends files to backup nodes
  cluster.core.service_config:
    service: "{{ __backup_files_service }}"
    restart_config:
      - "{{ __backup_files_unit }}"
      - "{{ __backup_files_settings }}"
      - "{{ __backup_files_program }}"
      - "{{ backup_files_certificate }}"
      - "{{ backup_files_authority }}"
    reload: false
    canary: true # nodes may restart in parallel, because the backup node retries an interrupted backup
    healthy: timeout 1 bash -c '</dev/tcp/{{ backup_files_address }}/{{ backup_files_port }}'
    timeout: 60
