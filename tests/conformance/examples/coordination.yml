# etcd and ZooKeeper on the same three nodes.
# Services: coordination
name: c-coordination
provider: podman
network: {subnet: 10.89.228.0/24}

nodes:
  n[1:4]: {}

coordination:
  locks:
    nodes: [n1, n2, n3]
    accounts: {shop: {prefixes: [/shop/]}, leaver: {prefixes: [/leaver/]}}
  flags:
    engine: zookeeper
    nodes: [n1, n2, n3]
    memory: 256m
    accounts: {shop: {prefixes: [/shop/]}, leaver: {prefixes: [/leaver/]}}

backup: {nodes: [n4]}
monitoring: {nodes: [n4], interval: 5s}
