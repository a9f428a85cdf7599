# Spark with two masters, two workers, and a node for submitting jobs. The lab fetches Spark with pip.
# Run `cluster up`, then `cluster ssh login` and `sudo pyspark`, or try `cluster drill spark/masters/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address, `spark.source` and `spark.checksum`

lab: {release: trixie}

network:
  subnet: "{net}.0/24"

nodes:
  master[1:2]: {}
  worker[1:2]: {}
  login: {}
  bak1: {}

backup: {nodes: [bak1]} # ZooKeeper

coordination:
  keeper:
    engine: zookeeper
    nodes: [master1, master2, login]
    memory: 256m
    open_prefixes: [/spark/] # Spark logs in with its certificate alone
    max_session: 8s # after which a silent master is replaced

spark:
  masters: ["master[1:2]"]
  workers: ["worker[1:2]"]
  clients: [login] # each has a history server for its jobs
  coordination: keeper
  # These sizes suit a lab. By default, a worker offers its whole machine.
  server_memory: 256m
  worker_cores: 2
  worker_memory: 2g
  job_settings:
    spark.sql.shuffle.partitions: 8

slo: {outage: 45s, failed_requests: 100} # for drills; the other master waits for ZooKeeper's session
