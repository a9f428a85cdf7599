name: shop
network: {subnet: 10.0.0.0/24}
nodes: {lb1: {address: 10.0.0.11}, web1: {address: 10.0.0.21}}
load_balancers:
  edge:
    engine: nginx
    nodes: [lb1]
    frontends:
      wire:
        bind: 443
        mode: tcp
        tls: {}
        backend: plain
        routes: [{hosts: [a.example.com], backend: secure}, {hosts: [b.example.com], backend: other}]
    backends:
      plain: {nodes: [web1], port: 80, mode: tcp}
      other: {nodes: [web1], port: 81, mode: tcp}
      secure: {nodes: [web1], port: 82, mode: tcp, send_proxy: v1, tls: {name: a.example.com}}
