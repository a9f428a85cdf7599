---
hadoop_name: hadoop
hadoop_version: 3.5.0
hadoop_source: ''
hadoop_checksum: ''
hadoop_node: "{{ inventory_hostname }}"
hadoop_address: "{{ ansible_facts['default_ipv4']['address'] }}"
hadoop_servers: []
hadoop_is_client: true
hadoop_nodes: {namenode: {}, zkfc: {}, journalnode: {}, datanode: {}, resourcemanager: {}, nodemanager: {}}
hadoop_drained: []
hadoop_decommissioned: []
hadoop_racks: {}
hadoop_directories: [/var/lib/cluster-hadoop/blocks]
hadoop_namenode_megabytes: 2048
hadoop_server_megabytes: 1024
hadoop_kerberos: {}
hadoop_server_files: {}
hadoop_client_files: {}
hadoop_zookeeper_certificate: /etc/cluster/certificates/zookeeper
hadoop_zookeeper_secret: zookeeper_hadoop
hadoop_authority: /etc/cluster/certificates/ca.pem
hadoop_metrics_seconds: 0
