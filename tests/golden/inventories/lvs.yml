# LVS with each kind of forwarding, two masters, UDP, a backup server, and HAProxy behind it.
name: lvs
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  lb2: {address: 10.0.0.12}
  web1: {address: 10.0.0.21, weight: 3}
  web2: {address: 10.0.0.22}
load_balancers:
  edge:
    engine: lvs
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.0.0.100, prefer: lb1, gateway: 10.0.0.101}
      - {address: 10.0.0.102, prefer: lb2}
    frontends:
      proxied: {bind: 8000, mode: tcp, backend: proxies}
      tunnel: {bind: 80, address: 10.0.0.102, backend: shop}
      names: {bind: 53, address: 10.0.0.100, mode: udp, backend: names}
    backends:
      proxies: {nodes: [web1, web2], port: 8000, mode: tcp, scheduler: mh}
      shop: {nodes: [web1, web2], backup: [web2], port: 80, forwarding: tunnel, sticky: source, sticky_timeout: 10m}
      names: {nodes: [web1], port: 5300, mode: udp, forwarding: nat, check: {type: tcp}}
  proxy:
    nodes: [web1, web2]
    frontends: {shop: {bind: 8000, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
web:
  shop: {nodes: [web1, web2]}
