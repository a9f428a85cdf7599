# A primary with two replicas, and a third that applies everything an hour later.
name: shop
provider: existing
network: {subnet: 192.0.2.0/24}
nodes:
  lb1: {address: 192.0.2.11}
  lb2: {address: 192.0.2.12}
  db1: {address: 192.0.2.21}
  db2: {address: 192.0.2.22}
  db3: {address: 192.0.2.23}
  db4: {address: 192.0.2.24}
  mon1: {address: 192.0.2.31}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 192.0.2.100, prefer: lb1}]
databases:
  main:
    mode: replication
    nodes: [db1, db2, db3, db4]
    delayed: {db4: 1h}
    through: edge
    schemas: [shop]
monitoring: {nodes: [mon1], receivers: none}
