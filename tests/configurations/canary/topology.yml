# A new version of a service gets one in six requests. Both versions run on one machine.
# Source: AndreyVMarkelov/spring-canary-examples, etc/haproxy/haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  release:
    nodes: [lb1]
    max_connections: 256
    frontends:
      web: {bind: 8082, backend: versions}
    backends:
      versions:
        port: 3000
        connect_timeout: 5s
        servers:
          current: {node: app1, weight: 5}
          next: {node: app1, port: 3010, weight: 1}
