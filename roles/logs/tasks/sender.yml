---
- name: Write the configuration and the unit of the sender
  cluster.core.managed_files:
    files: >-
      {{ __logs_sender_files + lookup('cluster.core.program', 'logs.spool', path=__logs_sender_program)
         + lookup('cluster.core.program', 'logs.sent_files', path=__logs_keep_program)
         + lookup('cluster.core.program', 'logs.recovery', path=__logs_recovery_program) }}
  vars:
    __logs_sender_files:
      - path: "{{ __logs_sender_config }}"
        content: "{{ lookup('cluster.core.template', 'sender.conf.j2') }}"
        validate: "{{ __logs_check }} %s"
      - path: "{{ __logs_sender_unit }}"
        content: "{{ lookup('cluster.core.template', 'sender.service.j2') }}"
      - path: "{{ __logs_journal_config }}"
        content: |
          # Written by cluster (role logs). By default, journald drops a service's records beyond 10,000 in 30 s.
          [Journal]
          RateLimitIntervalSec=0
          RateLimitBurst=0

# Not with service_config, because `cluster down` would then stop journald, which closes the output of all services.
- name: Restart journald if it is older than its configuration
  ansible.builtin.command:
    argv:
      - sh
      - -ec
      - >-
        since=$(systemctl show -P ExecMainStartTimestamp --timestamp=us+utc systemd-journald);
        [ -z "$(find "$0" -newermt "$since" ! -newermt now)" ] || { systemctl restart systemd-journald; echo restarted; }
      - "{{ __logs_journal_config }}"
  register: __logs_journal
  changed_when: __logs_journal.stdout | length > 0 # the command prints what it does

- name: Send logs
  cluster.core.service_config:
    service: "{{ __logs_sender }}"
    restart_config: # all changes need a restart, because a reload (HUP) only reopens the log files
      - "{{ __logs_sender_config }}"
      - "{{ __logs_sender_program }}"
      - "{{ __logs_sender_unit }}"
      - "{{ logs_certificate }}"
      - "{{ logs_authority }}"
    check: "{{ __logs_check }} {{ __logs_sender_config }}"
    canary: true # nodes may restart in parallel, because logs stay on disk until they are sent
