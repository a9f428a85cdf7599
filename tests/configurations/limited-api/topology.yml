# An API that limits each client's requests and connections, answers only for its own host names, and adds security
# headers for browsers.
# Source: Aareez01/HAProxy-Setup-with-Rate-Limiting-CORS-and-OWASP-Compliance, haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  api:
    nodes: [lb1]
    config: |
      backend open_connections
          stick-table type ipv6 size 100k expire 30s store conn_cur
    frontends:
      web:
        bind: 80
        backend: api
        limit: 20/30s
        config: |
          tcp-request connection track-sc1 src table open_connections
          tcp-request connection reject if { sc1_conn_cur gt 10 }
          http-request deny unless { req.hdr(host),field(1,:),lower -m str api.example.com api.example.org }
          http-response set-header X-Frame-Options DENY
          http-response set-header X-Content-Type-Options nosniff
    backends:
      api: {nodes: [app1], port: 3000}
