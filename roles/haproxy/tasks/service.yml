---
- name: Run haproxy with this configuration
  cluster.core.service_config:
    service: haproxy
    config: >-
      {{ ['/etc/haproxy/haproxy.cfg', __haproxy_error_pages, __haproxy_ca_directory] + __haproxy_certificates
         + ([__haproxy_password_file] if haproxy_passwords else []) }}
    restart_config: ["{{ __haproxy_sandbox }}"]
    restart_existing: false
    check: "{{ __haproxy_check }} /etc/haproxy/haproxy.cfg"
    # The sandbox drop-in restricts access to the master socket. If haproxy was running before this role first configured it, the
    # drop-in takes effect only at the next start. To protect the socket until then, `healthy` also runs chmod.
    healthy: "{{ __haproxy_healthy }} && { chmod -f o= /run/haproxy-master.sock || true; }"
    parts: "{{ __haproxy_server_states }}"
    helpers: ["{{ __haproxy_wait_script }}", "{{ __haproxy_close_script }}"]
    in_use: "{{ __haproxy_in_use }}"
