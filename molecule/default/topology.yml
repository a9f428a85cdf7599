# The smallest cluster that uses all of these roles: those for the operating system, the web tier and monitoring.
name: m-default
provider: podman
network: {subnet: 10.89.110.0/24}

nodes:
  lb1: {}
  lb2: {}
  web1: {}

system:
  timezone: Europe/Berlin
  locale: de_DE.UTF-8
  packages: [less]
  sysctl: {net.ipv4.ip_nonlocal_bind: 1}

hardening:
  updates: {start: "23:30", span: 2h}

access:
  operators:
    alice:
      role: admin
      keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEexampleexampleexampleexampleexampleexamplf alice@laptop]
    bob: {role: operator}
    carol: {role: read-only}
  revoked: [bob-20260101T000000Z-abcdef]

firewall:
  open: # for an application
    - {port: 8500, sources: [10.89.110.0/24], nodes: [web1]}
    - {port: 5405, protocol: udp, sources: [10.89.110.0/24]}

time: {servers: [lb1, web1]}

audit: {collectors: [lb1, web1]}

load_balancers:
  edge:
    engine: haproxy
    nodes: [lb1, lb2]
    vrrp: {advert_interval: 500ms}
    virtual_ips:
      - {address: 10.89.110.100, prefer: lb1}
      - {address: 10.89.110.101, prefer: lb2}
    frontends:
      shop: {bind: 80, backend: shop}
      secure: {bind: 443, backend: shop, tls: {names: [shop.example.com]}}
    backends:
      shop: {nodes: [web1], port: 80}

web:
  shop: {nodes: [web1]}

monitoring:
  nodes: [lb2, web1]
  interval: 5s
  patience: 10s
  receivers:
    chat: {webhook: {url: "http://127.0.0.1:9/hook"}}
    people: {email: {to: ops@example.com, sender: cluster@example.com, server: localhost}}
