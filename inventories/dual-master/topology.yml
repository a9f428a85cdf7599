# yaml-language-server: $schema=../../docs/reference/topology.schema.json
# Two load balancers on existing machines share the traffic. Each holds one virtual IP, and can take over the other's IP too.
# Publish both addresses under one name in DNS. Replace the addresses with yours before you run `cluster up`.
name: dual-master
provider: existing

network:
  subnet: 10.0.0.0/24

ssh:
  user: admin

nodes:
  lb1: {address: 10.0.0.11, site: rack-a}
  lb2: {address: 10.0.0.12, site: rack-b}
  web1: {address: 10.0.0.21, site: rack-a}
  web2: {address: 10.0.0.22, site: rack-b}
  web3: {address: 10.0.0.23, site: rack-b, weight: 2} # gets twice as many requests

time:
  servers: [lb1, lb2]
  # upstream: [ntp1.example.com, ntp2.example.com] # your time servers; without them, lb1 and lb2 only agree with each other

load_balancers:
  edge:
    engine: haproxy
    nodes: [lb1, lb2]
    virtual_ips: # each node is preferred for one address
      - {address: 10.0.0.100, prefer: lb1}
      - {address: 10.0.0.101, prefer: lb2}
    frontends:
      shop: {bind: 80, backend: shop} # on both addresses
    backends:
      shop:
        nodes: [web1, web2, web3]
        port: 80
        balance: leastconn
        check: {path: /healthz}

web:
  shop: {nodes: [web1, web2, web3], engine: nginx}
