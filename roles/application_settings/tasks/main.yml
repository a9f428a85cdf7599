---
- name: Look for missing accounts and running units
  ansible.builtin.shell: |
    for name in {{ __application_settings_users | map('quote') | join(' ') }}; do
      getent passwd "$name" >/dev/null || echo "missing $name"
    done
    for name in {{ __application_settings_units | map('quote') | join(' ') }}; do
      ! systemctl is-active --quiet "$name" || echo "running $name"
    done
  register: __application_settings_state
  check_mode: false
  changed_when: false # the command only reads

- name: Create the missing accounts
  ansible.builtin.user:
    name: "{{ item }}"
    system: true
    shell: /usr/sbin/nologin
    create_home: false
  loop: "{{ __application_settings_state.stdout | regex_findall('(?m)^missing (.+)$') }}"

- name: Write the settings
  cluster.core.managed_files:
    files: "{{ lookup('cluster.core.application_settings', application_settings_list, files=true) }}"

- name: Restart the units that have older settings
  cluster.core.service_config:
    service: "{{ item }}"
    restart_config: >-
      {{ application_settings_list | selectattr('restart', 'contains', item) | map(attribute='name')
         | map('regex_replace', '^', __application_settings_folder ~ '/') | list }}
    enabled: false # the user decides whether the unit starts at boot
  loop: "{{ __application_settings_state.stdout | regex_findall('(?m)^running (.+)$') }}"
