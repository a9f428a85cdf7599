# A relay between another proxy and a mail server. Both hops use the PROXY protocol to pass the client's address.
# Source: 4commerce-technologies-AG/midi-smtp-server, cookbook/recipe-haproxy/data/proxy-chain/haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  relay:
    nodes: [lb1]
    frontends:
      smtp: {bind: 25, mode: tcp, accept_proxy: true, backend: smtp}
    backends:
      smtp: {nodes: [app1], port: 3001, mode: tcp, send_proxy: v1, connect_timeout: 5s}
