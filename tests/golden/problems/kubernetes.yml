name: shop
provider: podman
lab: {release: trixie}
network: {subnet: 10.96.3.0/24}
nodes:
  n[1:5]: {}
load_balancers:
  edge: {nodes: [n1, n2]}
kubernetes:
  version: 1.33.1
  control_plane: [n1, n2]
  workers:
    n[2:3]: {taints: ["gpu:NoSchedule"]}
  through: edge
  network:
    node_subnets: {n1: 10.244.13.0/25, n2: 10.1.0.0/24}
  ingress: {nodes: [n5]}
  sources: {helm: "http://files.example.com/helm"}
  kubeadm: |
    {kind: ClusterConfiguration, apiVersion: kubeadm.k8s.io/v1beta3, networking: {}, etcd: {external: {}}}
    ---
    kind: InitConfiguration
  manifests: [apps]
  charts:
    shop: {chart: "oci://charts.example.com/shop"}
  volumes:
    uploads: {share: uploads}
  backup: true
