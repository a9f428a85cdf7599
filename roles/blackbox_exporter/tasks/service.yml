---
- name: Run blackbox_exporter
  cluster.core.service_config:
    service: "{{ __blackbox_exporter_service }}"
    config: ["{{ __blackbox_exporter_config }}"]
    restart_config: ["{{ __blackbox_exporter_arguments }}", "{{ __blackbox_exporter_sandbox }}"]
    check: prometheus-blackbox-exporter --config.check --config.file={{ __blackbox_exporter_config }}
    canary: true # nodes may restart in parallel, because no client traffic passes through the exporter
    healthy: "{{ __blackbox_exporter_healthy }}"
    timeout: 30
