---
- name: Write limits, policies and banners, and restrict permissions
  cluster.core.login_files:
    files: >-
      {{ __hardening_files + __hardening_system_files | selectattr('path') | list + __hardening_update_files
         + __hardening_programs + __hardening_permissions }}
  vars:
    __hardening_node_state: "{{ __hardening_compare_result.stdout | from_json }}"
    __hardening_files:
      - {path: /etc/issue, content: "{{ hardening_banner.rstrip() }}\n\n"}
      - {path: /etc/issue.net, content: "{{ hardening_banner.rstrip() }}\n\n"}
      - {path: /etc/login.defs, content: "{{ __hardening_node_state.login_defs }}"}
      - {path: /etc/pam.d/su, content: "{{ __hardening_node_state.su }}"}
      - path: "{{ __hardening_sysctl_file }}"
        content: "{{ lookup('cluster.core.template', 'sysctl.conf.j2') }}"
      - path: /etc/modprobe.d/cluster-hardening.conf
        content: "{{ lookup('cluster.core.template', 'modprobe.conf.j2') }}"
      - path: /etc/security/limits.d/90-cluster-hardening.conf
        content: "{{ lookup('cluster.core.template', 'limits.conf.j2') }}"
      - path: /etc/systemd/system.conf.d/90-cluster-hardening.conf
        content: "{{ lookup('cluster.core.template', 'system.conf.j2') }}"
      - path: /etc/systemd/coredump.conf.d/90-cluster-hardening.conf
        content: "{{ lookup('cluster.core.template', 'coredump.conf.j2') }}"
      - path: /etc/profile.d/cluster-hardening.sh
        content: "{{ lookup('cluster.core.template', 'profile.sh.j2') }}"
        validate: sh -n %s
    __hardening_update_files:
      - path: "{{ lookup('cluster.core.platform', 'updates_config') }}"
        content: "{{ lookup('cluster.core.template', __hardening_family ~ '/updates.conf.j2') }}"
        validate: "{{ lookup('cluster.core.platform', 'updates_check') }}"
      - path: "{{ __hardening_timer_drop_in }}"
        content: "{{ lookup('cluster.core.template', 'timer.conf.j2') }}"
        validate: "{{ __hardening_check_time }}"
        state: "{{ 'present' if hardening_updates['enabled'] else 'absent' }}"
      - path: /etc/systemd/system/{{ __hardening_updates_unit }}.service.d/50-cluster.conf
        content: "{{ lookup('cluster.core.template', __hardening_family ~ '/updates-service.conf.j2') }}"
        state: "{{ 'present' if hardening_updates['enabled'] else 'absent' }}"
      - {path: /etc/cluster/updates.json, content: "{{ hardening_turn | to_json }}\n"}
      - {path: /etc/cluster/needed-units, content: "{{ hardening_turn['units'] | join(' ') }}\n"}
    __hardening_programs: >-
      {{ lookup('cluster.core.program', 'hardening.restart_outdated', path=__hardening_program_directory ~ '/restart-outdated')
         | map('combine', {'mode': '0755', 'state': 'present' if hardening_updates['enabled'] else 'absent'}) | list
         + lookup('cluster.core.program', 'hardening.await_turn', path=__hardening_program_directory ~ '/await-turn') }}
    __hardening_permissions: >-
      {{ (__hardening_restricted_paths + __hardening_node_state.homes) | map('combine', {'state': 'kept'}) }}

- name: Apply the kernel settings to the running system
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hardening.node') }}"
    arguments: ["{{ 'list' if ansible_check_mode else 'apply' }}", "{{ __hardening_request | to_json }}"]
    output_as_diff: true
  register: __hardening_apply_result
  when: (__hardening_compare_result.stdout | from_json).live | length > 0
  changed_when: __hardening_apply_result.stdout | length > 0 # the program prints what it changed
