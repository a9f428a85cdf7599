---
argument_specs:
  main:
    short_description: Run Redis or Valkey with replicas and Sentinel
    options:
      redis_cache:
        type: str
        description: Name of the cache. Sentinel clients use it as the master name.
      redis_engine:
        type: str
        choices: [redis, valkey]
        description: Server software.
      redis_address:
        type: str
        description: Address on which the server and Sentinel listen.
      redis_port:
        type: int
        description: Port of the servers.
      redis_servers:
        type: list
        elements: dict
        description: Nodes that run a server.
        options: &node
          name:
            type: str
            required: true
            description: Name of the node.
          address:
            type: str
            required: true
            description: IP address of the node.
      redis_sentinels:
        type: list
        elements: dict
        description: Nodes that run Sentinel. At least three are required.
        options: *node
      redis_site:
        type: list
        elements: str
        description: If the cache has two sites, the addresses of the servers at this node's site.
      redis_memory_megabytes:
        type: int
        description: Maximum size of the data, in MiB.
      redis_eviction:
        type: str
        choices:
          - noeviction
          - allkeys-lru
          - allkeys-lfu
          - allkeys-random
          - volatile-lru
          - volatile-lfu
          - volatile-random
          - volatile-ttl
        description: Policy for evicting keys when the memory limit is reached (maxmemory-policy).
      redis_persistence:
        type: str
        choices: ['off', snapshots, log]
        description: >-
          How the data is saved to disk (not at all, as snapshots, or as a log of all writes). The default is the log if no keys
          are evicted, and otherwise snapshots.
      redis_min_replicas:
        type: int
        description: Minimum number of connected replicas. With fewer, the primary refuses writes.
      redis_accounts:
        type: list
        elements: dict
        description: Accounts of applications.
        options:
          name:
            type: str
            required: true
            description: Name of the account.
          secret:
            type: str
            required: true
            description: Name of the secret with the account's password.
          keys:
            type: list
            elements: str
            required: true
            description: Patterns of the keys that the account can use.
          channels:
            type: list
            elements: str
            description: Patterns of the Pub/Sub channels that the account can use. The default is `keys`.
          publish:
            type: list
            elements: str
            description: Patterns of the channels to which the account can publish, if they are fewer than `channels`.
          rights:
            type: str
            required: true
            choices: [read, write, owner]
            description: >-
              With read, the account can only read. With write, it can also write. With owner, it can also list and delete all
              keys.
          commands:
            type: list
            elements: str
            description: Further commands that the account can run, in lower case and as in ACL rules, such as client|list.
      redis_secret:
        type: str
        description: Name of the secret with the password of the account `cluster`, which manages the cache.
      redis_watcher_secret:
        type: str
        description: Name of the secret with the password for health checks.
      redis_certificate:
        type: path
        description: Directory with the node's certificate and key, cert.pem and key.pem.
      redis_authority:
        type: path
        description: CA certificate that signed the certificates of all nodes.
      redis_metrics_seconds:
        type: int
        description: Any value but 0 runs prometheus-redis-exporter. Prometheus decides how often it scrapes.
      redis_metrics_address:
        type: str
        description: Address on which the exporter listens.
      redis_metrics_port:
        type: int
        description: Port on which the exporter listens.
      redis_metrics_certificate:
        type: path
        description: >-
          Directory with the exporter's cert.pem and key.pem, which the account prometheus must be able to read. By default, the
          exporter uses `redis_certificate`, and joins the server's group to read it.
