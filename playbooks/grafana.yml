---
- name: Set up Grafana
  hosts: "{{ 'cluster_role_grafana' if 'cluster_role_grafana' in groups else 'grafana' }}"
  gather_facts: true
  become: true
  roles:
    - role: grafana
