---
- name: Delay packets between sites
  hosts: "{{ 'cluster_role_distance' if 'cluster_role_distance' in groups else 'distance' }}"
  gather_facts: false
  become: true
  roles:
    - distance
