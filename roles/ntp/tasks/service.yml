---
- name: Run chrony
  cluster.core.service_config:
    service: "{{ __ntp_unit }}"
    config: ["{{ __ntp_key_file }}"] # the only file that chronyd can reload without a restart
    restart_config:
      - "{{ __ntp_config }}"
      - "{{ __ntp_options }}"
      - /etc/systemd/system/{{ __ntp_unit }}.service.d
    check: chronyd -p -f {{ __ntp_config }}
    healthy: chronyc -n tracking
