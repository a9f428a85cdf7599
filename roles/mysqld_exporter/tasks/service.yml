---
- name: Run mysqld_exporter
  cluster.core.service_config:
    service: "{{ __mysqld_exporter_service }}"
    restart_config:
      - "{{ __mysqld_exporter_arguments }}"
      - "{{ __mysqld_exporter_client }}"
      - "{{ __mysqld_exporter_sandbox }}"
      - "{{ __mysqld_exporter_web }}"
    reload: false
    canary: true # nodes may restart in parallel, because no client traffic passes through the exporter
    healthy: timeout 1 bash -c '</dev/tcp/{{ mysqld_exporter_address }}/{{ mysqld_exporter_port }}'
    timeout: 30
