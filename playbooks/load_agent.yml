---
- name: Report the load to load balancers
  hosts: "{{ 'cluster_role_load_agent' if 'cluster_role_load_agent' in groups else 'load_agent' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: load_agent
