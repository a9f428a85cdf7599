# The control server of a private network. Clients keep gRPC calls open for a day. The server also has pages and an API.
# Source: netbirdio/netbird, infrastructure_files/nginx.tmpl.conf
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  control:
    engine: nginx
    nodes: [lb3]
    frontends:
      plain: {bind: 80, redirect: secure}
      secure:
        bind: 443
        backend: pages
        tls: {}
        routes:
          - {paths: [/api], backend: api}
          - {paths: [/management.ManagementService/], backend: management}
          - {paths: [/signalexchange.SignalExchange/], backend: signals}
    backends:
      pages: {nodes: [app1], port: 3000}
      api: {nodes: [app1], port: 3010}
      management: {nodes: [app1], port: 3012, protocol: grpc, stream_timeout: 1d}
      signals: {nodes: [app1], port: 3002, protocol: grpc, stream_timeout: 1d}
