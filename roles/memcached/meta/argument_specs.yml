---
argument_specs:
  main:
    short_description: Run Memcached
    options:
      memcached_cache:
        type: str
        description: Name of the cache. It appears as a label in the metrics.
      memcached_address:
        type: str
        description: Address to listen on.
      memcached_port:
        type: int
        description: Port to listen on.
      memcached_admin_port:
        type: int
        description: Port on 127.0.0.1 for reloading the certificate; 0 for none. It has no login, so the firewall must guard it.
      memcached_memory_megabytes:
        type: int
        description: Maximum size of the data, in MiB. The least recently used keys are evicted first.
      memcached_accounts:
        type: list
        elements: dict
        description: Accounts with which clients log in (SASL). If the list is empty, no login is required.
        options:
          name: {type: str, required: true, description: Name of the account.}
          secret: {type: str, required: true, description: Name of the secret with the account's password.}
      memcached_certificate:
        type: str
        description: Directory with cert.pem and key.pem; empty for no TLS.
      memcached_authority:
        type: str
        description: File with the root CA certificate.
      memcached_metrics_seconds:
        type: int
        description: Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
