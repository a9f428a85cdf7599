---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Start the primary and its replicas
  ansible.builtin.import_tasks: service.yml

- name: Create schemas and accounts
  ansible.builtin.include_tasks: "{{ replication_engine }}/accounts.yml"
  # Only on the primary. Replicas receive the schemas and accounts by replication.
  when: (__replication_switchover['primary'] | default(__replication_result['primary']) | default('')) == replication_node

- name: Set the replication delay
  cluster.core.replication:
    name: "{{ replication_name }}"
    members: "{{ replication_nodes }}"
    delay: true
  when: __replication_result['delays'] | default(false) or __replication_switchover['changed'] | default(false)

- name: End the sessions of accounts that are no longer listed
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'database.sessions') }}"
    arguments: "{{ ['look' if ansible_check_mode else 'end'] + __replication_former_accounts }}"
    output_as_report: true
  when: __replication_former_accounts | length > 0
