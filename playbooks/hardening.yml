---
- name: Harden the nodes
  hosts: "{{ 'cluster_role_hardening' if 'cluster_role_hardening' in groups else 'hardening' }}"
  gather_facts: true
  become: true
  roles:
    - hardening
