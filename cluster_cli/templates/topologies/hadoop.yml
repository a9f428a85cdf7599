# HDFS with two NameNodes, and YARN with two ResourceManagers. The lab fetches Hadoop with Maven (`mvn`).
# Run `cluster up`, then `cluster ssh login -- sudo hdfs dfs -ls /`, or try `cluster drill hadoop/namenodes/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address, `hadoop.source` and `hadoop.checksum`

network:
  subnet: "{net}.0/24"

nodes: # a site is a rack for HDFS
  master1: {site: north}
  master2: {site: south}
  login: {site: west}
  worker1: {site: north}
  worker2: {site: south}
  worker3: {site: west}
  bak1: {}

backup: {nodes: [bak1]} # the files and the metadata of HDFS, and ZooKeeper

coordination:
  keeper:
    engine: zookeeper
    nodes: [master1, master2, login]
    memory: 256m
    accounts: {hadoop: {prefixes: [/hadoop/]}}

hadoop:
  namenodes: ["master[1:2]"]
  journalnodes: [master1, master2, login]
  datanodes: ["worker[1:3]"]
  clients: [login]
  coordination: keeper
  # `cluster secrets show kerberos_user.analyst` prints the password for `hadoop-login analyst`.
  # A lab lacks Hadoop's native libraries, so it runs MapReduce only with `kerberos: {enabled: false}`.
  kerberos: {users: [analyst]}
  yarn:
    resourcemanagers: ["master[1:2]"]
    nodemanagers: ["worker[1:3]"]
    memory: 2g # by default, a NodeManager offers most of its machine
  # The remaining values suit a lab. Leave them out on real machines.
  replication: 2
  dead_after: 1m
  namenode_memory: 256m
  server_memory: 256m
  settings:
    yarn.app.mapreduce.am.resource.mb: 512
    yarn.app.mapreduce.am.command-opts: -Xmx256m
    mapreduce.map.memory.mb: 512
    mapreduce.reduce.memory.mb: 512

slo: {outage: 60s, failed_requests: 100} # for drills; the standbys first wait for a silent node
