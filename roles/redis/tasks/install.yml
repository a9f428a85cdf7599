---
- name: Install the server and Sentinel
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'redis:' ~ redis_engine, *(['redis/exporter'] if redis_metrics_seconds else [])) }}
