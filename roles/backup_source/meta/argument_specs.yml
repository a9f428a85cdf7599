---
argument_specs:
  main:
    short_description: Send copies of a node's database to backup nodes
    options:
      backup_source_engine:
        type: str
        choices: [mariadb, mysql]
        description: The database engine.
      backup_source_address:
        type: str
        description: Address to listen on.
      backup_source_port:
        type: int
        description: Port to listen on.
      backup_source_doorbell:
        type: int
        description: Port of the node's health check (role doorbell).
      backup_source_askers:
        type: list
        elements: str
        description: The backup nodes that may download copies, identified by the names in their certificates.
      backup_source_certificate:
        type: path
        description: Directory with the node's certificate and key.
      backup_source_authority:
        type: path
        description: CA certificate that this node trusts.
