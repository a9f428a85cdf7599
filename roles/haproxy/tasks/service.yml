---
- name: Run haproxy with this configuration
  cluster.core.service_config:
    service: haproxy
    config: >-
      {{ ['/etc/haproxy/haproxy.cfg', __haproxy_pages, __haproxy_authorities] + __haproxy_certificates
         + ([__haproxy_password_file] if haproxy_passwords else []) }}
    restart_config: ["{{ __haproxy_sandbox }}"]
    restart_existing: false
    check: "{{ __haproxy_check }} /etc/haproxy/haproxy.cfg"
    # The sandbox drop-in restricts the master socket. A haproxy that was running before this role gets the drop-in only at its
    # next start, so the check also runs chmod.
    healthy: "{{ __haproxy_healthy }} && { chmod -f o= /run/haproxy-master.sock || true; }"
    parts: "{{ __haproxy_server_states }}"
    helpers: ["{{ __haproxy_wait_script }}", "{{ __haproxy_close_script }}"]
    in_use: "{{ __haproxy_in_use }}"
