---
# All balancing algorithms and sticky sessions, in HTTP and TCP mode.
name: m-haproxy
provider: podman
network: {subnet: 10.89.115.0/24}

nodes:
  lb1: {}
  web1: {weight: 2}
  web2: {}

load_balancers:
  edge:
    engine: haproxy
    nodes: [lb1]
    frontends:
      turns: {bind: 80, backend: turns}
      busy: {bind: 81, backend: busy}
      hashed: {bind: 82, backend: hashed}
      cookie: {bind: 83, backend: cookie}
      address: {bind: 84, backend: address}
      connections: {bind: 85, mode: tcp, backend: connections}
      plain: {bind: 86, redirect: secure}
      secure: {bind: 443, backend: cookie, tls: {names: [shop.example.com]}}
      strict: {bind: 8443, backend: turns, tls: {minimum: "1.3"}}
      wire: {bind: 9443, mode: tcp, backend: connections, tls: {}}
    backends:
      turns: {nodes: [web1, web2], port: 80}
      busy: {nodes: [web1, web2], port: 80, balance: leastconn}
      hashed: {nodes: [web1, web2], port: 80, balance: source}
      cookie: {nodes: [web1, web2], port: 80, sticky: cookie}
      address: {nodes: [web1, web2], port: 80, sticky: source}
      connections: {nodes: [web1, web2], port: 80, mode: tcp}

web:
  shop: {nodes: [web1, web2]}
