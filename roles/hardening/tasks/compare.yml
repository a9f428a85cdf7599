---
- name: Compare packages, kernel settings and accounts with the requirements
  ansible.builtin.command:
    argv: [python3, "-", look, "{{ __hardening_request | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'hardening.node') }}"
  register: __hardening_compare_result
  check_mode: false
  changed_when: false # the program only reads
