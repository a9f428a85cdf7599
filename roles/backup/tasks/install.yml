---
- name: Install restic, and servers for restore tests
  cluster.core.packages:
    name: "{{ __backup_packages[backup_engine] + backup_test_packages }}"
  register: __backup_install

- name: Mask the server units, so that servers run only for restore tests
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    masked: true
    state: stopped
  loop: "{{ __backup_masked[backup_engine] + backup_test_units }}"
  # In check mode, the units do not exist until the packages are installed.
  when: not ansible_check_mode or __backup_install['missing'] | length == 0
