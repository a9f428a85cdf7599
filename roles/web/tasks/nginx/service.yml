---
- name: Run nginx with this configuration
  cluster.core.service_config:
    service: nginx
    config: "{{ ['/etc/nginx/nginx.conf', __web_drop_ins ~ '/50-restart.conf'] + __web_tls_files }}"
    restart_config: [/etc/systemd/system/nginx.service.d/40-sandbox.conf]
    check: "{{ __web_check_config }} /etc/nginx/nginx.conf"
    healthy: "{{ __web_healthy }}"
