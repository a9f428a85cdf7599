---
replication:
  - {set: {monitoring.grafana.nodes: [n2]}, asks: monitoring.grafana.nodes}
  - {remove: [monitoring.grafana, playbooks], asks: monitoring.grafana}
