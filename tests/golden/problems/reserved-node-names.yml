name: shop
provider: podman
nodes:
  all: {}
  ungrouped: {}
  localhost: {}
  shop: {}
  edge-vip1: {}
  web1: {}
network: {subnet: 10.89.50.0/24}
load_balancers:
  edge:
    nodes: [web1, all]
    virtual_ips:
      - {address: 10.89.50.100}
    frontends:
      web: {bind: 80, backend: web}
    backends:
      web: {nodes: [ungrouped], port: 80}
