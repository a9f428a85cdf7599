# Two masters, and two workers, one of which is also the client.
# Services: spark
# Software: Spark from the archive of pyspark
# Needs: pip
# Heavy: eight servers in Java
name: c-spark
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.12.0/24}

nodes:
  n[1:4]: {}

coordination:
  keeper: {engine: zookeeper, nodes: [n1, n2, n3], memory: 256m, open_prefixes: [/spark/], max_session: 8s}

spark:
  masters: [n1, n2]
  workers: [n3, n4]
  clients: [n4]
  coordination: keeper
  server_memory: 256m
  worker_cores: 2
  worker_memory: 1g

monitoring: {nodes: [n4], interval: 5s}
