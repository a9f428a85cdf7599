---
- name: Run Prometheus
  cluster.core.service_config:
    service: "{{ __prometheus_service }}"
    config: ["{{ __prometheus_config }}", "{{ __prometheus_rules }}", "{{ __prometheus_own_rules }}"]
    helpers: ["{{ __prometheus_job_files }}"] # Prometheus reads them at each scrape
    restart_config: ["{{ __prometheus_arguments }}", "{{ __prometheus_sandbox }}", "{{ __prometheus_web }}"]
    check: promtool check config {{ __prometheus_config }}
    healthy: "{{ __prometheus_healthy }}"
    timeout: 120 # startup can be slow, because Prometheus replays its write-ahead log
