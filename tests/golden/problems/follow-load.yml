name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  lb2: {address: 10.0.0.12}
  web1: {address: 10.0.0.21, weight: 200}
  web2: {address: 10.0.0.22}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {a: {bind: 80, backend: unequal}, b: {bind: 81, backend: outside}}
    backends:
      unequal: {nodes: [web1, web2], port: 80, follow_load: {}}
      outside: {servers: {old: {address: 192.0.2.1}}, port: 80, balance: source, follow_load: {}}
  other:
    engine: nginx
    nodes: [lb2]
    frontends: {a: {bind: 80, backend: a}}
    backends: {a: {nodes: [web2], port: 80, follow_load: {}}}
web:
  shop: {nodes: [web1, web2], scale: {min: 3, max: 2}}
