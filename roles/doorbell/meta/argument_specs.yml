---
argument_specs:
  main:
    short_description: Report over HTTP whether a database node accepts reads and writes
    options:
      doorbell_address:
        type: str
        description: Address to listen on.
      doorbell_port:
        type: int
        description: Port to listen on.
      doorbell_engine:
        type: str
        choices: [mariadb, mysql]
        description: Software of the database server.
      doorbell_mode:
        type: str
        choices: [galera, group_replication, replication]
        description: How the nodes of the database replicate.
      doorbell_max_lag_seconds:
        type: int
        description: >-
          Maximum replication lag at which a node accepts reads, in seconds. With a negative value, only the primary accepts
          reads.
