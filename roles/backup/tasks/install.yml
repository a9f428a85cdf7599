---
- name: Install restic and the servers that restore tests need
  cluster.core.packages:
    name: "{{ __backup_packages[backup_engine] + backup_test_packages }}"
  register: __backup_packages_result

- name: Mask the server units, so that servers run only for restore tests
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    masked: true
    state: stopped
  loop: "{{ __backup_masked_units[backup_engine] + backup_test_units }}"
  # In check mode, missing packages are not installed, so their units do not exist and cannot be masked.
  when: not ansible_check_mode or __backup_packages_result['missing'] | length == 0
