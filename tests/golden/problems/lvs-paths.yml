name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  lb2: {address: 10.0.0.12}
  lb3: {address: 10.0.0.13}
  web1: {address: 10.0.0.21}
  web2: {address: 10.0.0.22}
load_balancers:
  edge:
    engine: lvs
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.0.0.100}
      - {address: 192.0.2.7, interface: eth1}
      - {address: 10.0.0.102, gateway: 10.0.1.1}
    frontends:
      shop: {bind: 80, address: 10.0.0.100, backend: shop}
      twice: {bind: 80, address: 10.0.0.100, backend: proxies}
      translated: {bind: 81, backend: translated}
    backends:
      shop:
        nodes: [web1, lb2]
        port: 8080
        servers: {far: {address: 198.51.100.1}, named: {address: app.example.com}, again: {node: web1}}
      proxies: {nodes: [web2], port: 80}
      translated: {nodes: [web1], port: 9000, forwarding: nat}
  lonely:
    engine: lvs
    nodes: [lb3]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80}}
