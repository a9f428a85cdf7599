---
- name: Set up standby copies of databases
  hosts: "{{ 'cluster_role_standby' if 'cluster_role_standby' in groups else 'standby' }}"
  gather_facts: true
  become: true
  roles:
    - role: standby
