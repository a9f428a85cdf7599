---
- name: Install the server and the tools that copy its data
  cluster.core.packages:
    name: "{{ __standby_packages }}"
  register: __standby_packages_result

- name: Mask the package's default server
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    masked: true
    state: stopped
  loop: "{{ __standby_masked_units }}"
  # In check mode before the first run, the units do not exist.
  when: not ansible_check_mode or __standby_packages_result['missing'] | length == 0
