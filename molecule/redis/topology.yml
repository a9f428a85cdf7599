# Redis with two accounts.
name: m-redis
provider: podman
network: {subnet: 10.89.153.0/24}

nodes:
  c1: {}
  c2: {}
  c3: {}

caches:
  sessions:
    nodes: [c1, c2, c3]
    memory: 64m
    accounts:
      shop: {commands: [CLIENT LIST, CONFIG GET]}
      reports: {keys: ["session:*"], rights: read}
