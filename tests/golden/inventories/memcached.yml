# Memcached beside Redis, on one of its nodes.
name: shop
provider: existing
network: {subnet: 192.0.2.0/24}
nodes:
  c1: {address: 192.0.2.21}
  c2: {address: 192.0.2.22}
  c3: {address: 192.0.2.23}
caches:
  sessions: {nodes: [c1, c2, c3]}
  pages: {engine: memcached, nodes: [c1, c2], memory: 256m}
  fragments: {engine: memcached, nodes: [c3], tls: true, accounts: {shop: {}}}
