---
- name: Create the accounts of the servers
  ansible.builtin.user:
    name: "{{ item }}"
    system: true
    home: /var/lib/cluster-hadoop
    create_home: false
    shell: /usr/sbin/nologin
  loop: "{{ hadoop_servers | map('extract', __hadoop_accounts) | unique }}"

# The directory `.cluster` tells later runs that the blocks beside it are no foreign data.
- name: Create the parents of the data
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: '0755'
  loop: >-
    {{ (['/var/lib/cluster-hadoop'] if hadoop_servers else [])
       + (hadoop_directories | map('regex_replace', '$', '/.cluster') | list if 'datanode' in hadoop_servers else []) }}

- name: Give HDFS its directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: hdfs
    group: hdfs
    mode: '0700'
  loop: >-
    {{ ([__hadoop_metadata] if hadoop_servers | intersect(['namenode', 'journalnode']) else [])
       + (hadoop_directories if 'datanode' in hadoop_servers else []) }}

- name: Copy the blocks of former directories
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.blocks') }}"
    arguments: "{{ ['look' if ansible_check_mode else 'copy'] + hadoop_directories }}"
    output_as_report: true
  register: __hadoop_move
  when: "'datanode' in hadoop_servers"

- name: Stop all servers if their realm changes
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
    arguments: [stop, "{{ hadoop_kerberos.realm | default('') }}", "{{ __hadoop_mode }}"]
    output_as_report: true
  when: hadoop_servers | length > 0

- name: Write the configuration, the units and the programs
  cluster.core.managed_files:
    files: >-
      {{ (lookup('cluster.core.template', 'files.json.j2') | from_json) + (__hadoop_reporter_units if __hadoop_reports else [])
         + lookup('cluster.core.program', 'hadoop.main', path=__hadoop_program) }}

- name: Give Java the certificates of the CA
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
    arguments: [trust, "{{ hadoop_authority }}", "{{ __hadoop_mode }}"]
    output_as_report: true
  when: hadoop_kerberos | length > 0

- name: Let jobs run under their owners' accounts
  ansible.builtin.include_tasks: executor.yml
  when: __hadoop_separates_jobs and 'nodemanager' in hadoop_servers and not ansible_check_mode
