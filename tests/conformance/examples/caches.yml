# Redis with Sentinel, Memcached, and the collection of logs.
# Services: caches logs
name: c-caches
provider: podman
network: {subnet: 10.89.227.0/24}

nodes:
  n[1:4]: {}

caches:
  sessions: {nodes: [n1, n2, n3], memory: 64m, accounts: {shop: {}}}
  pages: {engine: memcached, nodes: [n1, n2], memory: 64m}

logs: {nodes: [n1, n2], queue: 64m}
backup: {nodes: [n4]}
monitoring: {nodes: [n4], interval: 5s}
