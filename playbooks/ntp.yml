---
- name: Synchronise the clocks
  hosts: "{{ 'cluster_role_ntp' if 'cluster_role_ntp' in groups else 'ntp' }}"
  gather_facts: true
  become: true
  roles:
    - ntp
