# Weights that follow the load, with haproxy and with LVS.
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  lb[1:3]: {address: "10.0.0.[11:13]"}
  web1: {address: 10.0.0.21, weight: 2}
  web2: {address: 10.0.0.22}
load_balancers:
  proxy:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80, follow_load: {}}}
  director:
    engine: lvs
    nodes: [lb2, lb3]
    virtual_ips: [{address: 10.0.0.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80, follow_load: {min_percent: 20}}}
web:
  shop: {nodes: [web1, web2]}
