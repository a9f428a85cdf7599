---
- name: Set up web servers
  hosts: "{{ 'cluster_role_web' if 'cluster_role_web' in groups else 'web' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: web
