# One node with Prometheus and Grafana. repository.yml creates the Grafana package.
name: m-grafana
provider: podman
network: {subnet: 10.89.95.0/26}

nodes:
  mon1: {}

monitoring: {nodes: [mon1], interval: 1s, patience: 2s, grafana: {}}
