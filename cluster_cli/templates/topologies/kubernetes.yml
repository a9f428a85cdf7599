# Kubernetes with three nodes in its control plane and two workers. The lab needs micromamba, and no registry.
# Run `cluster up` and `cluster kubeconfig`, then try `cluster drill kubernetes/control-plane/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address, and `kubernetes.sources`

lab: {release: trixie}

network:
  subnet: "{net}.0/24"

nodes:
  cp[1:3]: {}
  worker[1:2]: {}
  bak1: {}

backup: {nodes: [bak1]} # Kubernetes's objects

load_balancers:
  edge:
    nodes: ["cp[1:3]"]
    virtual_ips:
      - address: "{net}.100" # the API at port 8443, and the Ingress at ports 80 and 443

kubernetes:
  version: 1.33.4
  control_plane: ["cp[1:3]"]
  workers:
    worker1: {}
    worker2: {} # or {labels: {example.com/disk: ssd}, taints: ["gpu=yes:NoSchedule"]}
  through: edge
  ingress: {}
  # manifests: [manifests] # files or directories next to this file
  # charts:
  #   shop: {chart: charts/shop, namespace: shop, values: shop-values.yml}
