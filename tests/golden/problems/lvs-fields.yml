name: shop
provider: podman
network: {subnet: 10.89.40.0/24}
nodes:
  lb[1:3]: {}
  web1: {}
  web2: {}
load_balancers:
  edge:
    engine: lvs
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.40.100}]
    stats: {port: 9000}
    max_connections: 100
    client_timeout: 5s
    config: "# mine"
    frontends:
      secure: {bind: 443, backend: shop, tls: {}, limit: 10/s, accept_proxy: true, routes: [{paths: [/a], backend: shop}]}
      plain: {bind: 80, redirect: secure}
    backends:
      shop:
        nodes: [web1, web2]
        port: 443
        sticky: cookie
        retries: 2
        server_timeout: 5s
        send_proxy: v1
        protocol: h2
        balance: source
        scheduler: sed
        check: {rise: 3}
  other:
    nodes: [lb3]
    drain_timeout: 5s
    frontends:
      names: {bind: 53, mode: udp, backend: names}
    backends:
      names: {nodes: [web1], port: 53, mode: udp, forwarding: nat, scheduler: rr, sticky_timeout: 1m}
