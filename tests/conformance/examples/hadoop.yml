# HDFS and YARN on four nodes, with their ZooKeeper.
# Services: hadoop
# Software: Hadoop's jars from Maven Central
# Needs: mvn
# Heavy: sixteen servers in Java
name: c-hadoop
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.16.0/24}

nodes:
  n[1:4]: {}

coordination:
  keeper:
    engine: zookeeper
    nodes: [n1, n2, n3]
    memory: 128m
    accounts: {hadoop: {prefixes: [/hadoop/]}}

hadoop:
  namenodes: [n1, n2]
  journalnodes: [n1, n2, n3]
  datanodes: [n1, n3, n4]
  coordination: keeper
  kerberos: {users: [alice, leaver]}
  yarn: {resourcemanagers: [n1, n2], nodemanagers: [n4], memory: 2g}
  replication: 2
  namenode_memory: 256m
  server_memory: 256m

backup: {nodes: [n4]}
monitoring: {nodes: [n4], interval: 5s}
