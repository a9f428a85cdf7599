---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Copy the pages of the sites
  ansible.builtin.import_tasks: ../pages.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Run PHP
  ansible.builtin.include_tasks: ../php.yml
  when: __web_php_sites | length > 0

- name: Run the service
  ansible.builtin.import_tasks: service.yml
