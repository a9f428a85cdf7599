---
- name: Run the arbiter
  cluster.core.service_config:
    service: "{{ __garbd_unit }}"
    restart_config: ["{{ __garbd_config }}", "/etc/systemd/system/{{ __garbd_unit }}.service.d", "{{ garbd_certificate }}"]
    healthy: "{{ __garbd_healthy }}"
    timeout: 60
