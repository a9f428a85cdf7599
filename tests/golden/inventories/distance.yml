# Two sites with a distance. One load balancer is at one site, the other at both. `witness` has no site.
name: distance
provider: podman
network: {subnet: 10.89.8.0/24}
networks:
  storage: {subnet: 10.89.9.0/24, nodes: [east1, west1]}
lab:
  distance: {round_trip: 25ms, loss: 0.5}
nodes:
  east1: {site: east}
  west1: {site: west}
  west2: {site: west}
  west3: {site: west}
  witness: {}
web:
  pages: {nodes: [witness]}
load_balancers:
  both:
    nodes: [east1, west1]
    virtual_ips: [{address: 10.89.8.100}]
    frontends: {http: {bind: 80, backend: pages}}
    backends: {pages: {nodes: [witness], port: 80}}
  west:
    nodes: [west2, west3]
    virtual_ips: [{address: 10.89.8.101}]
    frontends: {http: {bind: 80, backend: pages}}
    backends: {pages: {nodes: [witness], port: 80}}
