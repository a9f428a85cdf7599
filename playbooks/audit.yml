---
- name: Collect records of logins and commands
  hosts: "{{ 'cluster_role_audit' if 'cluster_role_audit' in groups else 'audit' }}"
  gather_facts: true
  become: true
  roles:
    - audit
