---
- name: Check the node before any change
  ansible.builtin.import_tasks: preflight.yml

- name: Stop services that this node no longer needs
  cluster.core.ended_units:
    names: "{{ (__base_state.stdout | from_json).leftovers }}"
  when: (__base_state.stdout | from_json).leftovers | length > 0

- name: Delete the passwords of applications that have left this node
  cluster.core.managed_files:
    files: "{{ (__base_state.stdout | from_json).application_files }}"
  when: (__base_state.stdout | from_json).application_files | length > 0

- name: Use a bundle
  ansible.builtin.import_tasks: bundle.yml
  when: base_bundle or (__base_state.stdout | from_json).bundle

- name: Add package repositories
  ansible.builtin.import_tasks: repositories.yml

- name: Remove package repositories that are no longer listed
  cluster.core.managed_files:
    files: "{{ __base_obsolete_repository_files }}"
  when: __base_obsolete_repository_files | length > 0

- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml
