---
- name: Collect logs
  hosts: "{{ 'cluster_role_logs' if 'cluster_role_logs' in groups else 'logs' }}"
  gather_facts: true
  become: true
  roles:
    - role: logs
