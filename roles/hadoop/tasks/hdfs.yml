---
# A NameNode that restarts waits for the blocks, so this comes first.
- name: Switch the DataNodes to their new directories, one at a time
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.blocks') }}"
    arguments: "{{ ['switch'] + hadoop_directories }}"
  changed_when: true # it runs only during a move
  throttle: 1
  when: __hadoop_move is changed and not ansible_check_mode

- name: Run the JournalNode
  cluster.core.service_config:
    service: cluster-hadoop-journalnode
    restart_config: "{{ __hadoop_hdfs_files + [__hadoop_units ~ 'journalnode.service'] }}"
    reload: false
    healthy: "{{ __hadoop_command }} healthy journalnode"
    timeout: "{{ __hadoop_seconds }}"
  when: "'journalnode' in hadoop_servers"

- name: Create the file system, unless any node has data
  when: __hadoop_lacks_metadata and hadoop_node == hadoop_nodes.namenode | first and not ansible_check_mode
  block:
    - name: Look for data on all nodes of HDFS
      cluster.core.run_program:
        source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
        arguments: "{{ ['look', __hadoop_home, hadoop_version] + hadoop_directories }}"
      delegate_to: "{{ item }}"
      ignore_unreachable: true
      loop: "{{ hadoop_nodes.namenode | combine(hadoop_nodes.journalnode, hadoop_nodes.datanode) | list }}"
      register: __hadoop_disks

    # A node that did not answer may have data.
    - name: Format the NameNode and the JournalNodes
      cluster.core.run_program:
        source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
        arguments: [format]
      changed_when: true # it runs only for a new cluster
      register: __hadoop_format
      when: >-
        __hadoop_disks.results | map(attribute='stdout', default='{"has_data":true}')
        | map('from_json') | selectattr('has_data') | length == 0

- name: Run the NameNode, but do not restart the active one yet
  cluster.core.service_config:
    service: cluster-hadoop-namenode
    config: "{{ __hadoop_datanode_lists }}"
    restart_config: "{{ __hadoop_namenode_files }}"
    healthy: "{{ __hadoop_command }} healthy namenode"
    catch_up: "{{ __hadoop_command }} loading"
    timeout: "{{ __hadoop_seconds }}"
    keep_running_if: "{{ __hadoop_command }} active namenode"
  when: "'namenode' in hadoop_servers and (__hadoop_state.has_metadata or __hadoop_format is changed)"

- name: Copy the metadata to a new NameNode
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
    arguments: [copy]
  changed_when: true # it runs only if the metadata is missing
  when: __hadoop_lacks_metadata and __hadoop_format is not changed and not ansible_check_mode

- name: Run the failover controller, which restarts with its NameNode
  cluster.core.service_config:
    service: cluster-hadoop-zkfc
    reload: false
    healthy: ss -Hltn 'sport = :8019' | grep -q . || ! sleep 1
    timeout: "{{ __hadoop_seconds }}"
  when: "'zkfc' in hadoop_servers"

- name: Start a new NameNode, or restart the active one after a handover
  cluster.core.service_config:
    service: cluster-hadoop-namenode
    config: "{{ __hadoop_datanode_lists }}"
    restart_config: "{{ __hadoop_namenode_files }}"
    healthy: "{{ __hadoop_command }} healthy namenode"
    catch_up: "{{ __hadoop_command }} loading"
    timeout: "{{ __hadoop_seconds }}"
    before_restart: "{{ __hadoop_command }} hand-over"
  when: "'namenode' in hadoop_servers"

- name: Run the DataNode
  cluster.core.service_config:
    service: cluster-hadoop-datanode
    restart_config: "{{ __hadoop_hdfs_files + [__hadoop_units ~ 'datanode.service'] }}"
    reload: false
    healthy: "{{ __hadoop_command }} healthy datanode"
    roll_back: "{{ __hadoop_move is not changed }}" # the former directories are empty now
    timeout: "{{ __hadoop_seconds }}"
  when: "'datanode' in hadoop_servers"

- name: Create the shared directories, and wait until drained DataNodes are decommissioned
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.main') }}"
    arguments: "{{ ['finish'] + (['--check'] if ansible_check_mode else []) }}"
    output_as_report: true
  when: "'namenode' in hadoop_servers and (__hadoop_state.has_metadata or not ansible_check_mode)"
