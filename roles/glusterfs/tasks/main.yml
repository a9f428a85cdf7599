---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Turn TLS for the management of GlusterFS on or off
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'glusterfs.management') }}"
    arguments: "{{ ['look' if ansible_check_mode else 'apply'] + glusterfs_management_tls }}"
    output_as_report: true

- name: Repair a node that the others reject
  ansible.builtin.import_tasks: definitions.yml

- name: Run the services
  ansible.builtin.import_tasks: service.yml

- name: Set up the shares
  ansible.builtin.import_tasks: shares.yml

- name: Prepare new shares for other releases of GlusterFS
  ansible.builtin.import_tasks: definitions.yml
