---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Start the server and apply settings
  ansible.builtin.import_tasks: service.yml

- name: Create schemas and accounts
  ansible.builtin.import_tasks: accounts.yml

- name: End the sessions of accounts that are no longer listed
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'database.sessions') }}"
    arguments: "{{ ['look' if ansible_check_mode else 'end'] + __galera_former_accounts }}"
    output_as_report: true
  when: __galera_former_accounts | length > 0
