# Two masters, two workers of which one is also a master, and a client.
name: spark
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.12.0/24}

nodes:
  n[1:4]: {}

coordination:
  keeper: {engine: zookeeper, nodes: [n1, n2, n4], memory: 256m, open_prefixes: [/spark/], max_session: 8s}

spark:
  masters: [n1, n2]
  workers: [n2, n3]
  clients: [n4]
  coordination: keeper
  server_memory: 256m
  worker_cores: 2
  worker_memory: 1g

monitoring: {nodes: [n4], interval: 5s}
