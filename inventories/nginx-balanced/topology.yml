# yaml-language-server: $schema=../../docs/reference/topology.schema.json
# The same nodes as in inventories/lab, with nginx as the load balancer. nginx notices a failed server only when a
# client's request fails. nginx does not request health pages, so the backend has no `check`.
name: nginx-balanced
provider: podman
lab: {release: trixie} # Debian 13

network:
  subnet: 10.89.41.0/24

nodes:
  lb1: {address: 10.89.41.11}
  lb2: {address: 10.89.41.12}
  web1: {address: 10.89.41.21}
  web2: {address: 10.89.41.22}
  web3: {address: 10.89.41.23}
  ops1: {address: 10.89.41.31}
  ops2: {address: 10.89.41.32}

time:
  servers: [ops1, ops2]

load_balancers:
  edge:
    engine: nginx
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.89.41.100, prefer: lb1}
    frontends:
      shop: {bind: 80, backend: shop}
    backends:
      shop:
        nodes: [web1, web2, web3]
        port: 80
        balance: leastconn

web:
  shop: {nodes: [web1, web2, web3], engine: nginx}
