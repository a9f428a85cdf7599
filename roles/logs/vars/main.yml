---
__logs_rsyslogd: "{{ lookup('cluster.core.platform', 'rsyslog_launcher') or '/usr/sbin/rsyslogd' }}"

__logs_sender: cluster-log-sender
__logs_sender_config: /etc/cluster/logs/sender.conf
__logs_sender_unit: /etc/systemd/system/cluster-log-sender.service
__logs_sender_program: /usr/local/lib/cluster/log-spool
__logs_keep_program: /usr/local/lib/cluster/log-keep
__logs_recovery_program: /usr/local/lib/cluster/log-recovery
__logs_journal_config: /etc/systemd/journald.conf.d/50-cluster-logs.conf

__logs_receiver: cluster-log-receiver
__logs_receiver_config: /etc/cluster/logs/receiver.conf
__logs_receiver_unit: /etc/systemd/system/cluster-log-receiver.service
__logs_receiver_program: /usr/local/lib/cluster/logs-receiver
__logs_old_receiver_program: /usr/local/lib/cluster/log-receiver # from earlier versions; the role removes it
__logs_reader_program: /usr/local/lib/cluster/logs
__logs_logrotate_file: /etc/logrotate.d/cluster-logs

__logs_shipper: cluster-log-shipper
__logs_shipper_folder: /etc/cluster/logs/shipping
__logs_shipper_unit: /etc/systemd/system/cluster-log-shipper.service
__logs_shipper_program: /usr/local/lib/cluster/log-shipper

__logs_check_authority: python3 -c 'import ssl, sys; ssl.create_default_context(cafile=sys.argv[1])' %s

__logs_folder: /var/log/cluster/logs
__logs_security_folder: /var/log/cluster/security

# Files that count as security logs: the audit log, and the log of package installations. Journal records with facility auth or
# authpriv are security logs as well.
__logs_security_files:
  - {service: auditd, path: /var/log/audit/audit.log}
  - service: "{{ lookup('cluster.core.platform', 'package_log') | basename | splitext | first }}"
    path: "{{ lookup('cluster.core.platform', 'package_log') }}"
# Command that validates a configuration. rsyslogd requires every directory in the configuration to exist, but systemd creates
# some of them only when the unit starts. The command therefore substitutes directories that always exist.
__logs_check: >-
  sh -ec 'sed "s#/run/cluster-log-[a-z]*/#{{ logs_certificate }}/#; s#/var/lib/cluster-log-[a-z]*#/var/tmp#"
  "$0" | {{ __logs_rsyslogd }} -N1 -f /dev/stdin'
__logs_streams:
  - {name: security, size: 64m}
  - {name: logs, size: "{{ logs_queue_size }}"}

# systemd sandbox settings for all units of this role.
__logs_sandbox: |-
  CapabilityBoundingSet=
  NoNewPrivileges=yes
  ProtectSystem=strict
  ProtectHome=yes
  PrivateTmp=yes
  PrivateDevices=yes
  {{ 'AF_INET AF_UNIX' | cluster.core.sandbox(without=['RemoveIPC']) }}
