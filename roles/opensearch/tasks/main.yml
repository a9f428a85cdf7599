---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Run the servers
  ansible.builtin.import_tasks: service.yml

- name: Run OpenSearch Dashboards
  ansible.builtin.import_tasks: dashboards.yml
  when: opensearch_dashboards
