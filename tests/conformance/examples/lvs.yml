# Two directors of LVS with their own kernel, and two web servers behind them by direct routing.
# Services: load_balancer lvs_server
# Software: user-mode-linux, without the firewall
# Heavy: nodes with their own kernel
name: c-lvs
provider: podman
network: {subnet: 10.89.22.0/24}
firewall: {enabled: false}

nodes:
  lb[1:2]: {kernel: own, memory: 512m}
  web[1:2]: {}

load_balancers:
  edge:
    engine: lvs
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.22.100}]
    vrrp: {advert_interval: 1s}
    frontends:
      shop: {bind: 80, backend: shop}
    backends:
      shop: {nodes: [web1, web2], port: 80, check: {timeout: 2s}}

web:
  shop: {nodes: [web1, web2]}
