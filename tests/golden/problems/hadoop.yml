name: lake
provider: podman
nodes:
  n[1:3]: {site: north}
  n4: {site: south}
  n5: {site: west}
coordination:
  keeper: {nodes: [n1, n4, n5]}
hadoop:
  namenodes: [n1, n2]
  journalnodes: [n1, n2, n3, n4]
  datanodes: [n4, n5]
  coordination: keeper
  yarn: {resourcemanagers: [n1], nodemanagers: [n4]}
  directories: [/srv/hdfs, /srv/hdfs/second]
  server_memory: 64m
  version: 3.5.9
  settings: {dfs.replication: 1, dfs.namenode.name.dir: /tmp/name}
  backup: true
