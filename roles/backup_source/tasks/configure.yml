---
- name: Create the directory in which MySQL stages its copies
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: "{{ __backup_source_user }}"
    group: "{{ __backup_source_user }}"
    mode: '0700'
  loop: "{{ __backup_source_staging_dirs[backup_source_engine] }}"

- name: Install the programs, their settings and the systemd unit
  cluster.core.managed_files:
    files: >-
      {{ __backup_source_config
         + lookup('cluster.core.program', 'backup_source.main', path=__backup_source_program)
         + lookup('cluster.core.program', 'backup_source.exchange.main', path=__backup_source_exchange_program) }}
  vars:
    __backup_source_config:
      - path: "{{ __backup_source_settings }}"
        content: "{{ lookup('cluster.core.template', 'backup-source.json.j2') }}"
        validate: python3 -m json.tool %s /dev/null
      - path: "{{ __backup_source_unit }}"
        content: "{{ lookup('cluster.core.template', 'backup-source.service.j2') }}"
      - path: "{{ __backup_source_obsolete_program }}"
        state: absent
