---
- name: Run the ResourceManager
  cluster.core.service_config:
    service: cluster-hadoop-resourcemanager
    restart_config: "{{ __hadoop_yarn_files + __hadoop_zookeeper_files + [__hadoop_units ~ 'resourcemanager.service'] }}"
    reload: false
    healthy: "{{ __hadoop_command }} healthy resourcemanager"
    timeout: "{{ __hadoop_seconds }}"
    keep_running_if: "{{ __hadoop_command }} active resourcemanager"
  register: __hadoop_manager
  when: "'resourcemanager' in hadoop_servers"

- name: Restart the active ResourceManager last
  cluster.core.service_config:
    service: cluster-hadoop-resourcemanager
    restart_config: "{{ __hadoop_yarn_files + __hadoop_zookeeper_files + [__hadoop_units ~ 'resourcemanager.service'] }}"
    reload: false
    healthy: "{{ __hadoop_command }} healthy resourcemanager"
    timeout: "{{ __hadoop_seconds }}"
  when: __hadoop_manager.restart_omitted | default(false)

- name: Run the NodeManager
  cluster.core.service_config:
    service: cluster-hadoop-nodemanager
    restart_config: "{{ __hadoop_yarn_files + [__hadoop_units ~ 'nodemanager.service'] }}"
    reload: false
    healthy: "{{ __hadoop_command }} healthy nodemanager"
    timeout: "{{ __hadoop_seconds }}"
  when: "'nodemanager' in hadoop_servers"

- name: Stop the NodeManager of a drained node
  cluster.core.ended_units:
    names: [cluster-hadoop-nodemanager]
  when: "'nodemanager' not in hadoop_servers and __hadoop_state.has_nodemanager"
