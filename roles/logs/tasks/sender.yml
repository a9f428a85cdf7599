---
- name: Write the configuration and the unit of the sender
  cluster.core.managed_files:
    files: >-
      {{ __logs_sender_files + lookup('cluster.core.program', 'logs.spool', path=__logs_sender_program)
         + lookup('cluster.core.program', 'logs.recovery', path=__logs_recovery_program) }}
  vars:
    __logs_sender_files:
      - path: "{{ __logs_sender_config }}"
        content: "{{ lookup('cluster.core.template', 'sender.conf.j2') }}"
        validate: "{{ __logs_check }} %s"
      - path: "{{ __logs_sender_unit }}"
        content: "{{ lookup('cluster.core.template', 'sender.service.j2') }}"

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
