---
- name: Set up virtual IPs
  hosts: "{{ 'cluster_role_keepalived' if 'cluster_role_keepalived' in groups else 'keepalived' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: keepalived
