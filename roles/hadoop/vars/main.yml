---
__hadoop_root: /opt/cluster-hadoop
__hadoop_home: "{{ __hadoop_root }}/{{ hadoop_version }}-{{ hadoop_checksum[:8] }}"
__hadoop_folder: /etc/cluster/hadoop
__hadoop_client_folder: /etc/hadoop/conf
__hadoop_metadata: /var/lib/cluster-hadoop/metadata
__hadoop_units: /etc/systemd/system/cluster-hadoop-
__hadoop_program: /usr/local/lib/cluster/hadoop
__hadoop_command: /usr/bin/python3 -IB /usr/local/lib/cluster/hadoop
__hadoop_java: /usr/local/lib/cluster/hadoop-java
__hadoop_small_options: -XX:+UseSerialGC -XX:TieredStopAtLevel=1 # commands and small servers start faster with these
__hadoop_seconds: 300 # for a start, or without progress
__hadoop_state: "{{ __hadoop_found.stdout | from_json }}"
__hadoop_lacks_metadata: "{{ 'namenode' in hadoop_servers and not __hadoop_state.has_metadata }}"
__hadoop_reports: >-
  {{ hadoop_metrics_seconds > 0 and hadoop_servers | intersect(['namenode', 'journalnode', 'resourcemanager']) | length > 0 }}
__hadoop_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units('cluster-hadoop-metrics', hadoop_metrics_seconds) }}

__hadoop_settings:
  name: "{{ hadoop_name }}"
  node: "{{ hadoop_node }}"
  address: "{{ hadoop_address }}"
  servers: "{{ hadoop_servers }}"
  nodes: "{{ hadoop_nodes }}"
  drained: "{{ hadoop_drained }}"
  decommissioned: "{{ __hadoop_decommissioned }}"
  namenode_megabytes: "{{ hadoop_namenode_megabytes }}"
  kerberos: >-
    {{ {'realm': hadoop_kerberos.realm, 'config': hadoop_kerberos.config, 'hosts': hadoop_kerberos.hosts, 'authority': hadoop_authority,
        'principal': hadoop_kerberos['keys'].root[0], 'keytab': __hadoop_folder ~ '/root.keytab'} if hadoop_kerberos else {} }}

__hadoop_mode: "{{ 'look' if ansible_check_mode else 'apply' }}"
__hadoop_separates_jobs: "{{ hadoop_kerberos.separates_jobs | default(false) }}"

__hadoop_hdfs_files: >-
  {{ [__hadoop_java, __hadoop_folder ~ '/core-site.xml', __hadoop_folder ~ '/hdfs-site.xml']
     + ([hadoop_kerberos.certificate, hadoop_authority, hadoop_kerberos.config]
        + hadoop_kerberos['keys'] | map('regex_replace', '(.+)', __hadoop_folder ~ '/\1.keytab') | list if hadoop_kerberos else []) }}
__hadoop_yarn_files: "{{ __hadoop_hdfs_files + [__hadoop_folder ~ '/yarn-site.xml', __hadoop_folder ~ '/capacity-scheduler.xml'] }}"
__hadoop_zookeeper_files: ["{{ hadoop_zookeeper_certificate }}", "{{ hadoop_authority }}", "{{ __hadoop_folder }}/zookeeper-login"]
__hadoop_namenode_files: >-
  {{ __hadoop_hdfs_files + __hadoop_zookeeper_files + [__hadoop_units ~ 'namenode.service', __hadoop_units ~ 'zkfc.service'] }}
__hadoop_datanode_lists: ["{{ __hadoop_folder }}/datanodes", "{{ __hadoop_folder }}/decommissioned"]

# Jobs run as `yarn`, so they cannot read the ResourceManager's key for ZooKeeper.
__hadoop_accounts: {namenode: hdfs, zkfc: hdfs, journalnode: hdfs, datanode: hdfs, resourcemanager: yarn-manager, nodemanager: yarn}
__hadoop_after:
  journalnode: []
  namenode: [hadoop-journalnode]
  zkfc: [hadoop-namenode, zookeeper]
  datanode: []
  resourcemanager: [zookeeper]
  nodemanager: [hadoop-resourcemanager]
__hadoop_classes:
  journalnode: hdfs.qjournal.server.JournalNode
  namenode: hdfs.server.namenode.NameNode
  zkfc: hdfs.tools.DFSZKFailoverController
  datanode: hdfs.server.datanode.DataNode
  resourcemanager: yarn.server.resourcemanager.ResourceManager
  nodemanager: yarn.server.nodemanager.NodeManager
__hadoop_commands:
  hadoop: {fs: fs.FsShell, jar: util.RunJar, version: util.VersionInfo}
  hdfs:
    dfs: fs.FsShell
    dfsadmin: hdfs.tools.DFSAdmin
    haadmin: hdfs.tools.DFSHAAdmin
    fsck: hdfs.tools.DFSck
    balancer: hdfs.server.balancer.Balancer
  yarn:
    application: yarn.client.cli.ApplicationCLI application
    node: yarn.client.cli.NodeCLI
    logs: yarn.client.cli.LogsCLI
    rmadmin: yarn.client.cli.RMAdminCLI
    jar: util.RunJar
  mapred: {job: mapred.JobClient}
__hadoop_decommissioned: "{{ hadoop_decommissioned | reject('in', cluster_returning_nodes | default([])) | list }}"
