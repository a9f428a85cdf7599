name: shop
network: {subnet: 10.0.0.0/24}
system: {release: trixie}
nodes:
  n1: {address: 10.0.0.1}
logs:
  nodes: [n1]
  search: {nodes: [n1]}
