---
- name: Run chrony
  cluster.core.service_config:
    service: chrony
    config: ["{{ __ntp_key_file }}"] # the only file that chronyd can reload without a restart
    restart_config:
      - /etc/chrony/chrony.conf
      - /etc/default/chrony
      - /etc/systemd/system/chrony.service.d
    check: chronyd -p -f /etc/chrony/chrony.conf
    healthy: chronyc -n tracking
