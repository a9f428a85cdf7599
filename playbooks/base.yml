---
- name: Prepare the nodes
  hosts: "{{ 'cluster_role_base' if 'cluster_role_base' in groups else 'base' }}"
  gather_facts: true
  become: true
  roles:
    - base
