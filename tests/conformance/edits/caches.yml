---
caches:
  - {set: {caches.sessions.memory: 32m}, asks: caches.sessions.memory}
  - {set: {caches.sessions.eviction: volatile-lru, caches.sessions.persistence: log}, asks: caches.sessions.eviction}
  - {set: {caches.sessions.persistence: snapshots}, asks: caches.sessions.persistence}
  - {set: {caches.sessions: {engine: memcached, nodes: [n3]}}, remove: [backup], asks: caches.sessions.engine}
  - {rename: {caches.sessions: other}, refuses: runs cache `sessions`, live: true}
  - {remove: [caches.sessions, backup], asks: caches.sessions, undo: true}
