---
redis_cache: cache
redis_engine: redis
redis_address: "{{ ansible_facts['default_ipv4']['address'] }}"
redis_port: 6379
# Nodes that run a server, and nodes that run Sentinel. Both lists have the form [{name: c1, address: 10.0.0.11}].
redis_servers: []
redis_sentinels: []
# If the cache has two sites, the addresses of the servers at this node's site.
redis_site: []
redis_memory_megabytes: 1024
redis_eviction: noeviction
redis_persistence: "{{ 'log' if redis_eviction == 'noeviction' else 'snapshots' }}"
redis_min_replicas: 1
# Accounts of applications, for example [{name: shop, secret: cache_cache.shop, keys: ['*'], rights: write}].
redis_accounts: []
# Names of the secrets with the passwords of the accounts `cluster` (administration) and `cluster_watcher` (health checks).
redis_secret: cache_cache.cluster
redis_watcher_secret: cache_cache.cluster_watcher
redis_certificate: /etc/cluster/certificates/redis
redis_authority: /etc/cluster/certificates/ca.pem
# Any value but 0 runs prometheus-redis-exporter, for clients with a certificate of `redis_authority`.
redis_metrics_seconds: 0
redis_metrics_address: "{{ redis_address }}"
redis_metrics_port: 9122
redis_metrics_certificate: "{{ redis_certificate }}"
