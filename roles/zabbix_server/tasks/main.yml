---
- name: Install the server and the front end
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'zabbix_server') }}"

- name: Write the program and its settings
  cluster.core.managed_files:
    files: >-
      {{ __zabbix_server_first_files
         + lookup('cluster.core.program', 'zabbix.main', path=__zabbix_server_program, library='zabbix_utils') }}

- name: Prepare the database, which takes minutes the first time
  ansible.builtin.command:
    cmd: "{{ __zabbix_server_command }} prepare"
  register: __zabbix_server_prepared
  changed_when: __zabbix_server_prepared.stdout != '[]' # the program lists what it has changed
  run_once: true

# Only now, so that not even a reboot starts a front end that has the default password.
- name: Write the configuration and the units
  cluster.core.managed_files:
    files: "{{ __zabbix_server_files }}"

- name: Run the daemons
  ansible.builtin.import_tasks: daemons.yml
