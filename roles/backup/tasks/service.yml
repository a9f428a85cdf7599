---
- name: Create the repository, or check its key
  ansible.builtin.command:
    argv: [python3, -B, "{{ __backup_program }}", init]
  register: __backup_repository
  changed_when: "'\"begun\": true' in __backup_repository.stdout" # `begun` says whether the repository was created

- name: Start the timers
  cluster.core.service_config:
    service: cluster-backup.target
    restart_config: "{{ __backup_timer_files }}"
    reload: false
    healthy: systemctl is-active {{ __backup_schedule | map(attribute='timer') | join(' ') }}
