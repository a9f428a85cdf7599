---
- name: Install missing packages
  cluster.core.packages:
    name: "{{ (__hardening_compare_result.stdout | from_json).missing }}"
  when: (__hardening_compare_result.stdout | from_json).missing | length > 0
