---
- name: Create operator accounts
  ansible.builtin.import_tasks: accounts.yml

- name: Configure the operators' privileges
  ansible.builtin.import_tasks: configure.yml

- name: Lock former operators
  ansible.builtin.import_tasks: lock.yml
