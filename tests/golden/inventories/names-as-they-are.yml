# Machines keep their names; a short name that two of them share is no alias.
name: shop
network: {subnet: 10.0.0.0/24}
ssh: {user: jane.doe, jump: jane.doe@bastion.example.com:2222}
nodes:
  lb1.dc1.example.com: {address: 10.0.0.11}
  01-lb: {address: 10.0.0.12}
  db1.dc1.example.com: {address: 10.0.0.21}
  db1.dc2.example.com: {address: 10.0.0.22}
  3db: {address: 10.0.0.23}
load_balancers:
  edge:
    nodes: [lb1.dc1.example.com, 01-lb]
    virtual_ips: [{address: 10.0.0.100, prefer: 01-lb}]
    frontends: {shop: {bind: 443, backend: shop, tls: {}}}
    backends: {shop: {nodes: [db1.dc1.example.com, 3db], port: 80}}
web: {shop: {nodes: [db1.dc1.example.com, 3db]}}
databases:
  orders: {nodes: [db1.dc1.example.com, db1.dc2.example.com, 3db], schemas: [orders]}
backup: {nodes: [lb1.dc1.example.com]}
monitoring: {nodes: [lb1.dc1.example.com], receivers: none}
logs: {nodes: [01-lb]}
audit: {collectors: [01-lb]}
time: {servers: [lb1.dc1.example.com, 01-lb]}
