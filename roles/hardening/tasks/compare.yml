---
- name: Compare packages, kernel settings and accounts with the requirements
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hardening.node') }}"
    arguments: [look, "{{ __hardening_request | to_json }}"]
  register: __hardening_compare_result
