---
- name: Check the mount points before any change
  ansible.builtin.import_tasks: preflight.yml

- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Turn TLS for the management of GlusterFS on or off
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'glusterfs.management') }}"
    arguments: "{{ ['look' if ansible_check_mode else 'apply'] + share_mounts_management_tls }}"
    output_as_report: true
  when: "'glusterfs' in __share_mounts_clients"

- name: Mount the shares
  ansible.builtin.import_tasks: service.yml
