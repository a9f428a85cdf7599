---
- name: Set up operator accounts
  hosts: "{{ 'cluster_role_access' if 'cluster_role_access' in groups else 'access' }}"
  gather_facts: true
  become: true
  roles:
    - access
