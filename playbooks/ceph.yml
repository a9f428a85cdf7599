---
- name: Set up Ceph
  hosts: "{{ 'cluster_role_ceph' if 'cluster_role_ceph' in groups else 'ceph' }}"
  gather_facts: true
  become: true
  any_errors_fatal: true # each daemon needs those before it
  roles:
    - role: ceph
