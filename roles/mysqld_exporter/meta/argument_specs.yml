---
argument_specs:
  main:
    short_description: Serve metrics of a database server
    options:
      mysqld_exporter_address:
        type: str
        description: Address to listen on.
      mysqld_exporter_port:
        type: int
        description: Port to listen on.
      mysqld_exporter_certificate:
        type: path
        description: Directory with the node's certificate.
      mysqld_exporter_authority:
        type: path
        description: CA certificate that clients' certificates are checked against.
      mysqld_exporter_account:
        type: str
        description: Name of both the system account and the database account that the exporter uses.
      mysqld_exporter_replicates:
        type: bool
        description: Whether to collect MariaDB's replication status.
