# Web sites of several owners share one port, and each web site has its own certificate. One application has two
# servers on the same machine.
# Source: jordifierro/server-setup, haproxy/haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  sites:
    nodes: [lb1]
    frontends:
      plain: {bind: 80, redirect: secure}
      secure:
        bind: 443
        backend: pages
        tls:
          names: [www.example.com]
          certificates:
            - {names: [words.example.net]}
            - {names: [places.example.org, "*.places.example.org"]}
        routes:
          - {hosts: [words.example.net], backend: words}
          - {hosts: [places.example.org, "*.places.example.org"], backend: places}
    backends:
      pages: {nodes: [app1], port: 3000}
      words: {nodes: [app1], port: 3010}
      places:
        port: 3000
        servers: {one: {node: app1}, two: {node: app1, port: 3010}}
