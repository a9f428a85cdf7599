---
- name: Configure network interfaces
  hosts: "{{ 'cluster_role_network' if 'cluster_role_network' in groups else 'network' }}"
  gather_facts: true
  become: true
  roles:
    - network
