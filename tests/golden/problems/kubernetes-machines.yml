name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  n[1:4]: {address: 10.0.0.11}
load_balancers:
  edge: {nodes: [n1]}
shares:
  uploads: {nodes: [n1, n2, n3], mount: {path: /srv/uploads, nodes: [n1]}}
coordination:
  kubernetes: {nodes: [n1, n2, n3]}
kubernetes:
  version: 1.30.0
  control_plane: [n1]
  workers: {n4: {}}
  through: edge
  network: {pods: 10.244.0.0/25, services: 10.244.0.0/28}
  kubeadm: "- a list"
  charts:
    shop: {chart: shop, repository: "https://charts.example.com", version: 1.0.0}
  volumes:
    uploads: {share: uploads}
