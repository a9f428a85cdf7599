---
# Applies all roles, for the scenarios that test several roles.
- name: Record the running services
  ansible.builtin.import_playbook: services_before.yml

- name: Apply all roles
  ansible.builtin.import_playbook: ../../playbooks/site.yml

- name: Compare the running services
  ansible.builtin.import_playbook: services_after.yml
