---
# Certificates for a load balancer and for the audit trail. The load balancer itself is not installed.
name: m-certificates
provider: podman
network: {subnet: 10.89.122.128/25}

nodes:
  lb1: {}
  lb2: {}
  web1: {}

load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.122.250, prefer: lb1}]
    frontends:
      secure: {bind: 443, backend: shop, tls: {names: [shop.example.com]}}
    backends:
      shop: {nodes: [lb1], port: 8080}

audit: {collectors: [lb1]}
