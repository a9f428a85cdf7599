name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes:
  n[1:5]: {}
coordination:
  keeper: {engine: zookeeper, nodes: [n1, n3, n4]}
  locks: {nodes: [n1, n2, n3], open_prefixes: [/spark/], max_session: 8s}
spark:
  masters: [n1, n2]
  workers: [n3, n4]
  clients: [n5]
  coordination: keeper
  version: 4.0.0
  history: {nodes: [n1]}
  server_memory: 64m
  worker_memory: 512m
  job_settings: {spark.authenticate: false}
  server_settings: {spark.master.rest.enabled: true}
