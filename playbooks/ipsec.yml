---
- name: Encrypt connections with IPsec
  hosts: "{{ 'cluster_role_ipsec' if 'cluster_role_ipsec' in groups else 'ipsec' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: ipsec
