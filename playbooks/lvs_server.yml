---
- name: Prepare the real servers of LVS
  hosts: "{{ 'cluster_role_lvs_server' if 'cluster_role_lvs_server' in groups else 'lvs_server' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: lvs_server
