name: shop
provider: existing
system: {release: trixie}
network: {subnet: 10.0.0.0/24}
nodes:
  n[1:4]: {address: 10.0.0.11}
shares:
  data: {nodes: [n1, n2, n3], mount: {path: /srv/data, nodes: [n4]}}
spark:
  masters: [n1, n2]
  workers: [n3]
  clients: [n4]
  history: {directory: /srv/data/events}
  job_settings: {spark.executor.memory: 256m}
