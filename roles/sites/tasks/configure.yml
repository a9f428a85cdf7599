---
# This directory must survive `cluster down`, because it can contain files with the unreplicated writes of a former active site.
# `cluster down` deletes the directories that a unit declares with StateDirectory=, so this task creates the directory instead.
- name: Create the directory that records which site is active
  ansible.builtin.file:
    path: "{{ __sites_home }}"
    state: directory
    mode: '0700'

- name: Create the directory for Galera's server ID
  ansible.builtin.file:
    path: "{{ __sites_galera_folder }}"
    state: directory
    mode: '0755'
  when: __sites_has_galera

- name: Write the settings and the unit, and install the program
  cluster.core.managed_files:
    files: "{{ __sites_files + lookup('cluster.core.program', 'sites.main', path=__sites_program) }}"
  vars:
    __sites_files:
      - path: "{{ __sites_settings }}"
        content: "{{ lookup('cluster.core.template', 'sites.json.j2') }}"
        mode: '0600'
        secret: true
        validate: python3 -m json.tool %s /dev/null
      - path: "{{ __sites_unit }}"
        content: "{{ lookup('cluster.core.template', 'sites.service.j2') }}"
