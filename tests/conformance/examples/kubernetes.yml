# A control plane that also runs pods, and one worker.
# Services: kubernetes
# Software: Kubernetes from conda-forge, in images that the lab builds
# Needs: micromamba
# Heavy: three control planes
name: c-kubernetes
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.168.0/24}

nodes:
  n[1:4]: {}

load_balancers:
  edge: {nodes: [n1, n2], virtual_ips: [{address: 10.89.168.100}]}

kubernetes:
  version: 1.33.4
  control_plane: [n1, n2, n3]
  workers: {n4: {}}
  control_plane_runs_pods: true
  through: edge
  ingress: {nodes: [n3, n4]}

backup: {nodes: [n4]}
monitoring: {nodes: [n4], interval: 5s}
