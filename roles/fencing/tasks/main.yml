---
- name: Install the fence agents
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', *(fencing_agents | map('regex_replace', '^', 'fencing/agent:') | list))
         + fencing_packages }}
  when: (fencing_agents + fencing_packages) | length > 0

- name: Write the passwords, the program that asks the devices, and Corosync's wait after a boot
  cluster.core.managed_files:
    files: >-
      {{ (lookup('cluster.core.template', 'files.json.j2') | from_json)
         + lookup('cluster.core.program', 'fencing.devices', path=__fencing_program)
         + [{'path': __fencing_corosync_drop_in, 'content': lookup('cluster.core.template', 'corosync.conf.j2')}] }}

- name: Set up sbd
  ansible.builtin.include_tasks: sbd.yml
  when: fencing_sbd | length > 0

- name: Retire sbd
  ansible.builtin.import_tasks: no_sbd.yml
  when: fencing_sbd | length == 0
