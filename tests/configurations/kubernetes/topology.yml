# The load balancer of a new Kubernetes cluster. An external bootstrap machine answers the requests until the
# control plane is up.
# Source: Akaronte/okd4.12-install, haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  entrance:
    nodes: [lb1]
    frontends:
      api: {bind: 6443, mode: tcp, backend: api}
      machines: {bind: 22623, mode: tcp, backend: machines}
      applications: {bind: 443, mode: tcp, backend: applications}
    backends:
      api:
        mode: tcp
        port: 6443
        servers: {control: {node: app1, port: 3001}, first: {address: 10.89.80.1}}
        backup: [first]
      machines: # the control plane does not serve this port yet
        mode: tcp
        port: 22623
        servers: {control: {node: app1}, first: {address: 10.89.80.1}}
        backup: [first]
      applications:
        mode: tcp
        port: 3001
        balance: source
        servers: {worker1: {node: app1}, worker2: {node: app1, port: 3011}}
