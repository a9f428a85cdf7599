---
- name: Run the program that checks services
  cluster.core.service_config:
    service: cluster-metrics
    restart_config: ["{{ __node_exporter_program_unit }}", "{{ __node_exporter_program }}", "{{ __node_exporter_settings }}"]
    reload: false
    # Restart on one node first, then on all others in parallel. That is safe, because the program serves no clients.
    canary: true
    healthy: test -s {{ __node_exporter_metrics_folder }}/cluster.prom
    timeout: 30

- name: Run node_exporter
  cluster.core.service_config:
    service: "{{ __node_exporter_service }}"
    restart_config: ["{{ __node_exporter_arguments }}", "{{ __node_exporter_sandbox }}", "{{ __node_exporter_web }}"]
    reload: false
    canary: true
    healthy: timeout 1 bash -c '</dev/tcp/{{ node_exporter_address }}/{{ node_exporter_port }}'
    timeout: 30
