# Two nodes with haproxy, a virtual IP and nginx, and with the services that every node has.
# Services: base ssh_trust firewall hardening access ntp certificates audit load_agent web load_balancer keepalived
name: c-web
provider: podman
network: {subnet: 10.89.222.0/24}

nodes:
  n[1:2]: {}

time: {servers: [n1, n2]}
audit: {collectors: [n1, n2]}
access:
  operators:
    alice: {role: operator}

load_balancers:
  edge:
    nodes: [n1, n2]
    vrrp: {advert_interval: 500ms}
    virtual_ips: [{address: 10.89.222.100, prefer: n1}]
    frontends:
      shop: {bind: 80, backend: shop}
      secure: {bind: 443, backend: shop, tls: {}}
    backends:
      shop: {nodes: [n1, n2], port: 8080, follow_load: {}}

web:
  shop: {nodes: [n1, n2], port: 8080}
