---
- name: Run nginx with this configuration
  cluster.core.service_config:
    service: nginx
    config: >-
      {{ ['/etc/nginx/nginx.conf', '/etc/systemd/system/nginx.service.d/50-restart.conf', __nginx_ca_directory]
         + __nginx_certificates }}
    restart_config: ["{{ __nginx_sandbox }}"]
    restart_existing: false
    check: "{{ __nginx_check }} /etc/nginx/nginx.conf"
    healthy: "{{ __nginx_healthy }}"
    helpers: ["{{ __nginx_pages }}"]
    in_use: "{{ __nginx_in_use }}"
