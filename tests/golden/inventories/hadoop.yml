# HDFS and YARN on existing machines in three racks, with a drained worker and a backup of the metadata.
name: lake
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  m1: {address: 10.0.0.11, site: north}
  m2: {address: 10.0.0.12, site: south}
  w1: {address: 10.0.0.21, site: west}
  w2: {address: 10.0.0.22, site: north}
  w3: {address: 10.0.0.23, site: south, drained: true}
  login: {address: 10.0.0.31}
  other: {address: 10.0.0.32}
coordination:
  keeper: {engine: zookeeper, nodes: [m1, m2, w1], accounts: {hadoop: {prefixes: [/hadoop/]}}}
hadoop:
  namenodes: [m1, m2]
  journalnodes: [m1, m2, w1]
  datanodes: [w1, w2, w3]
  clients: [login]
  coordination: keeper
  yarn: {resourcemanagers: [m1, m2], nodemanagers: [w2, w3], cores: 8}
  replication: 2
  directories: [/srv/disk1/hdfs, /srv/disk2/hdfs]
  source: https://downloads.example.com/hadoop-3.5.0.tar.gz
  checksum: ee26b0dd4af7e749aa1a8ee3c10ae9923f618980772e473f8819a5d4940e0db27ac185f8a0e1d5f84f88bc887fd67b143732c304cc5fa9ad8e6f57f50028a8ff
  settings: {dfs.blocksize: 256m, fs.trash.interval: 1440}
  backup: true
backup: {nodes: [other]}
monitoring: {nodes: [other], receivers: none}
