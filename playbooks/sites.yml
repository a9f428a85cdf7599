---
- name: Connect the sites of databases and shares
  hosts: "{{ 'cluster_role_sites' if 'cluster_role_sites' in groups else 'sites' }}"
  gather_facts: false
  become: true
  roles:
    - role: sites
