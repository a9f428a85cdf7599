---
- name: Run apache with this configuration
  cluster.core.service_config:
    service: "{{ __web_program }}"
    config: "{{ [__web_apache.config, __web_drop_ins ~ '/50-restart.conf'] + __web_tls_files }}"
    restart_config: ["{{ __web_drop_ins }}/40-sandbox.conf"]
    check: "{{ __web_check_config }} {{ __web_apache.config }}"
    healthy: "{{ __web_healthy }}"
