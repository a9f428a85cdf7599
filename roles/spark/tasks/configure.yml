---
# The IDs are the same on all nodes, because jobs and history servers use shared directories.
- name: Create the group that may submit jobs
  ansible.builtin.group:
    name: spark
    gid: "{{ spark_uid }}"
    system: true

- name: Create the account of workers and jobs
  ansible.builtin.user:
    name: spark
    uid: "{{ spark_uid }}"
    group: spark
    system: true
    home: "{{ __spark_data }}/worker"
    create_home: false
    shell: /usr/sbin/nologin

- name: Create the account of the master, whose key for ZooKeeper no job may read
  ansible.builtin.user:
    name: spark-master
    group: spark
    system: true
    home: "{{ __spark_data }}/master"
    create_home: false
    shell: /usr/sbin/nologin
  when: "'master' in spark_servers"

- name: Write the configuration, the units and the programs
  cluster.core.managed_files:
    files: >-
      {{ (lookup('cluster.core.template', 'files.json.j2') | from_json) + (__spark_reporter_units if __spark_reports else [])
         + lookup('cluster.core.program', 'spark.main', path=__spark_program) }}

- name: Create the directory for data, which would otherwise get the owner of the event logs
  ansible.builtin.file:
    path: "{{ __spark_data }}"
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Create the directory for event logs
  ansible.builtin.file:
    path: "{{ spark_event_folder }}"
    state: directory
    owner: spark
    group: spark
    mode: '3770' # the history server can read all logs, and users can delete only their own
  when: spark_event_folder | length > 0
