---
argument_specs:
  main:
    short_description: Keep delayed copies of databases
    options:
      standby_server_id:
        type: int
        description: Server ID, unique among all replicas of the same database.
      standby_source_port:
        type: int
        description: Port on which database nodes report their state and provide the initial snapshot for a standby server.
      standby_certificate:
        type: path
        description: Directory with the node's certificate and key.
      standby_authority:
        type: path
        description: CA certificate that this node trusts.
      standby_memory_percent:
        type: int
        description: Percentage of the node's memory for each InnoDB buffer pool.
      standby_databases:
        type: list
        elements: dict
        description: Databases to replicate.
        options:
          name:
            type: str
            required: true
            description: Name of the database.
          nodes:
            type: list
            elements: dict
            required: true
            description: Nodes of the database.
            options:
              name:
                type: str
                required: true
                description: Name of the node, as in its certificate.
              address:
                type: str
                required: true
                description: Address of the node.
          port:
            type: int
            required: true
            description: Port of the database's servers.
          domain:
            type: int
            required: true
            description: GTID domain of the database.
          delay:
            type: int
            required: true
            description: Replication delay in seconds. 0 for no delay.
          secret:
            type: str
            required: true
            description: Name of the secret with the password of account cluster_replication.
          settings:
            type: dict
            required: true
            description: Server variables of the database, except the variables that this role sets.
          my_cnf:
            type: str
            description: Additional lines for the database's configuration.
          time_zone:
            type: str
            description: Time zone of the database.
