---
replication:
  - {set: {monitoring.retention: 1d}, asks: monitoring.retention}
  - {set: {monitoring.retention_gigabytes: 1}, asks: monitoring.retention_gigabytes}
  - {set: {monitoring.nodes: [n4]}, asks: monitoring.nodes}
  - {set: {monitoring.retention: 30d}, keeps: true}
