---
- name: Create the receiver's system account
  ansible.builtin.user:
    name: "{{ __logs_receiver }}"
    group: adm
    system: true
    create_home: false
    shell: /usr/sbin/nologin

- name: Write the configuration, the programs and the unit of the receiver
  cluster.core.managed_files:
    files: "{{ __logs_receiver_files + __logs_receiver_programs }}"
  vars:
    __logs_receiver_files:
      - path: "{{ __logs_receiver_config }}"
        content: "{{ lookup('cluster.core.template', 'receiver.conf.j2') }}"
        validate: "{{ __logs_check }} %s"
      - path: "{{ __logs_receiver_unit }}"
        content: "{{ lookup('cluster.core.template', 'receiver.service.j2') }}"
      - path: "{{ __logs_logrotate_file }}"
        content: "{{ lookup('cluster.core.template', 'logrotate.j2') }}"
        validate: logrotate --debug --state /dev/null %s
      - path: "{{ __logs_old_receiver_program }}"
        state: absent
    __logs_receiver_programs: >-
      {{ lookup('cluster.core.program', 'logs.receiver.main', path=__logs_receiver_program)
         + lookup('cluster.core.program', 'logs.reader', path=__logs_reader_program) }}

- name: Receive logs
  cluster.core.service_config:
    service: "{{ __logs_receiver }}"
    restart_config:
      - "{{ __logs_receiver_config }}"
      - "{{ __logs_receiver_program }}"
      - "{{ __logs_receiver_unit }}"
      - "{{ logs_certificate }}"
      - "{{ logs_authority }}"
    check: "{{ __logs_check }} {{ __logs_receiver_config }}"
    healthy: ss -Hltn 'src {{ logs_address }}:{{ logs_port }}' | grep -q .
    timeout: 60
