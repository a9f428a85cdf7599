---
- name: Run rsyslog
  cluster.core.service_config:
    service: rsyslog
    restart_config: # all changes need a restart, because a reload (HUP) only reopens the log files
      - /etc/rsyslog.conf
      - /etc/rsyslog.d
      - /etc/systemd/system/rsyslog.service.d
      - "{{ audit_certificate }}"
      - "{{ audit_authority }}"
    check: rsyslogd -N1
    canary: true # nodes may restart in parallel, because senders queue their records on disk meanwhile
    healthy: >-
      systemctl is-active --quiet rsyslog{{ ' && ss -Hltn sport = :' ~ audit_port ~ ' | grep -q .' if audit_collects else '' }}
