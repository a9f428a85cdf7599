---
- name: Create or lock operator accounts
  ansible.builtin.import_tasks: accounts.yml

- name: Configure the operators' privileges
  ansible.builtin.import_tasks: configure.yml
