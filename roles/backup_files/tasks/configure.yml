---
- name: Install the programs, their settings and the systemd unit
  cluster.core.managed_files:
    files: >-
      {{ __backup_files_config + lookup('cluster.core.program', 'backup_files.main', path=__backup_files_program)
         + lookup('cluster.core.program', 'backup_files.exchange', path=__backup_files_exchange_program)
         + __backup_files_snapshot_programs }}
  vars:
    __backup_files_config:
      - path: "{{ __backup_files_settings }}"
        content: "{{ lookup('cluster.core.template', 'backup-files.json.j2') }}"
        validate: python3 -m json.tool %s /dev/null
      - path: "{{ __backup_files_unit }}"
        content: "{{ lookup('cluster.core.template', 'backup-files.service.j2') }}"
      - path: "{{ __backup_files_obsolete_program }}"
        state: absent
