---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Start the member, and update the cluster's member list
  ansible.builtin.import_tasks: service.yml
