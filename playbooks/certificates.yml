---
- name: Issue certificates
  hosts: "{{ 'cluster_role_certificates' if 'cluster_role_certificates' in groups else 'certificates' }}"
  gather_facts: true
  become: true
  roles:
    - certificates
