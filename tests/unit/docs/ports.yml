---
# A topology with the ports that no template or example has. ports.py reads it.
name: shop
provider: podman
lab: {release: trixie}
nodes: {"n[1:3]": {}, lb1: {}, web1: {}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80, sticky: source}}
caches:
  sessions: {nodes: [n1, n2, n3], through: edge}
logs:
  nodes: [n1]
  search: {nodes: [n1, n2, n3], dashboards: {repository: dashboards}}
system:
  repositories:
    dashboards: {uri: "https://packages.example.com/apt", suite: stable, components: [main], signed_by: key.asc}
