---
- name: Mount disks
  hosts: "{{ 'cluster_role_mounts' if 'cluster_role_mounts' in groups else 'mounts' }}"
  gather_facts: true
  become: true
  roles:
    - mounts
