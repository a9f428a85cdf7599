---
caches:
  - {set: {logs.keep: 7d}, asks: logs.keep}
  - {set: {logs.keep_security: 90d}, asks: logs.keep_security}
  - {set: {logs.keep_size: 1g}, asks: logs.keep_size}
  - {set: {logs.nodes: [n3]}, asks: logs.nodes}
  - {remove: [logs], asks: logs}
