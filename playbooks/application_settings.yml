---
- name: Write the settings of applications
  hosts: "{{ 'cluster_role_application_settings' if 'cluster_role_application_settings' in groups else 'application_settings' }}"
  gather_facts: true
  become: true
  roles:
    - role: application_settings
