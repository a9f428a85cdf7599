# The other engines, on Debian 13: nginx as the load balancer, Apache, and Valkey.
# Services: ntp audit web load_balancer keepalived caches
name: c-engines
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.231.0/24}

nodes:
  n[1:3]: {}

time: {servers: [n1, n2]}
audit: {collectors: [n1, n2]}

load_balancers:
  edge:
    engine: nginx
    nodes: [n1, n2]
    vrrp: {advert_interval: 500ms}
    virtual_ips: [{address: 10.89.231.100, prefer: n1}]
    frontends: {shop: {bind: 80, backend: shop}, secure: {bind: 443, backend: shop, tls: {}}}
    backends: {shop: {nodes: [n1, n3], port: 8080}}

web:
  shop: {nodes: [n1, n3], engine: apache, port: 8080}

caches:
  sessions: {engine: valkey, nodes: [n1, n2, n3], memory: 64m, accounts: {shop: {}}}

monitoring: {nodes: [n2], interval: 5s}
