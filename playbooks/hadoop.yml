---
- name: Set up Hadoop
  hosts: "{{ 'cluster_role_hadoop' if 'cluster_role_hadoop' in groups else 'hadoop' }}"
  gather_facts: true
  become: true
  roles:
    - role: hadoop
