---
argument_specs:
  main:
    short_description: Run the servers of HDFS and YARN, and configure their clients
    options:
      hadoop_name: {type: str, description: 'Name of the file system, as in C(hdfs://NAME/).'}
      hadoop_version: {type: str, description: Exact version of Hadoop.}
      hadoop_source: {type: str, description: 'URL or path of the archive. If it is empty, Maven fetches the servers.'}
      hadoop_checksum: {type: str, description: 'SHA-512 of the archive, or of the list of the jars that Maven fetches.'}
      hadoop_node: {type: str, description: Name of this node.}
      hadoop_address: {type: str, description: Address on which this node's servers listen.}
      hadoop_servers:
        type: list
        elements: str
        description: The servers that run on this node, out of namenode, zkfc, journalnode, datanode, resourcemanager and nodemanager.
      hadoop_is_client: {type: bool, description: Whether the node gets the commands and C(/etc/hadoop/conf).}
      hadoop_nodes: {type: dict, description: 'For each kind of server, the address of each node, by its name in the inventory.'}
      hadoop_drained: {type: list, elements: str, description: Nodes whose NodeManager is not expected to run.}
      hadoop_decommissioned: {type: list, elements: str, description: DataNodes whose blocks are copied to the others.}
      hadoop_racks: {type: dict, description: 'The rack of each address, such as C(/north).'}
      hadoop_directories: {type: list, elements: str, description: Directories in which a DataNode stores blocks.}
      hadoop_namenode_megabytes: {type: int, description: Java heap of a NameNode.}
      hadoop_server_megabytes: {type: int, description: Java heap of each other server.}
      hadoop_kerberos:
        type: dict
        description: >-
          Empty without Kerberos. Otherwise the C(realm), its C(config) file, the C(secret) with the user's keytab, the addresses of the
          cluster's C(kdcs), the principals of each account (C(keys)), the names of the servers by address (C(hosts)), the directory
          with the C(certificate), whether YARN C(separates_jobs), and the C(users).
      hadoop_server_files: {type: dict, description: 'The properties of the servers, by file, such as C(hdfs-site).'}
      hadoop_client_files: {type: dict, description: The same for commands and jobs.}
      hadoop_zookeeper_certificate: {type: str, description: Directory with the certificate for ZooKeeper.}
      hadoop_zookeeper_secret: {type: str, description: Name of the secret with the password of ZooKeeper's account C(hadoop).}
      hadoop_authority: {type: str, description: File with the certificate of ZooKeeper's CA.}
      hadoop_metrics_seconds: {type: int, description: Seconds between two reports of metrics; 0 for none.}
