---
- name: Set up the firewall
  hosts: "{{ 'cluster_role_firewall' if 'cluster_role_firewall' in groups else 'firewall' }}"
  gather_facts: true
  become: true
  roles:
    - firewall
