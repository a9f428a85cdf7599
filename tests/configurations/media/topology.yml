# A media site that routes by host and path to local and external applications.
# Visitors see an error page while the external application is down.
# Source: hyperaudio/hyperaudio-api, etc/haproxy/haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  site:
    nodes: [lb1]
    frontends:
      web:
        bind: 80
        backend: pages
        routes:
          - {paths: [/library], backend: library}
          - {paths: [/socket.io, /v1], backend: player}
          - {hosts: [tools.example.com], backend: tools}
          # These paths must be repeated for this host, because a route with a host overrides routes without one.
          - {hosts: [tools.example.com], paths: [/socket.io, /v1], backend: player}
    backends:
      pages: {nodes: [app1], port: 3000}
      player:
        port: 3010
        check: {interval: 5s, fall: 1, rise: 1}
        servers: {main: {node: app1, options: slowstart 10s}}
      tools: {nodes: [app1], port: 3010}
      library: # the server's address is a DNS name, which does not resolve in the test
        port: 80
        servers: {hosted: {address: library.invalid}}
        error_page: down.html
