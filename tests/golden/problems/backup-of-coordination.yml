name: shop
provider: podman
nodes:
  n[1:6]: {}
databases:
  orders: {nodes: [n1, n2, n3]}
coordination:
  orders: {nodes: [n1, n2, n3], backup: true}
  flags: {nodes: [n4, n5, n6], backup: true}
backup: {nodes: [n4]}
