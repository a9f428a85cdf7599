---
- name: Create the repository, or check the key of an existing one
  ansible.builtin.command:
    argv: [python3, -B, "{{ __backup_program }}", init]
  register: __backup_init_result
  changed_when: "'\"begun\": true' in __backup_init_result.stdout" # `begun` is true if the repository was created

- name: Start the timers
  cluster.core.service_config:
    service: cluster-backup.target
    restart_config: "{{ __backup_timer_paths }}"
    reload: false
    healthy: systemctl is-active {{ __backup_schedule | map(attribute='timer') | join(' ') }}
