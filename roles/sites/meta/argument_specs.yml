---
argument_specs:
  main:
    short_description: Allow writes at one site of a database or share, and replicate them to the other site
    options:
      sites_node:
        type: str
        description: Name of this node, as in its certificate.
      sites_address:
        type: str
        description: Address to listen on.
      sites_port:
        type: int
        description: Port on which all nodes exchange their state.
      sites_source_port:
        type: int
        description: Port on which database nodes serve copies of their data (role backup_source).
      sites_certificate:
        type: str
        description: Directory with the certificate and key that identify this node.
      sites_authority:
        type: str
        description: File with the CA certificate.
      sites_pairs:
        type: list
        elements: dict
        description: The databases for which this node is a data node or the witness (the tie-breaker at a third site).
        options:
          name:
            type: str
            required: true
            description: Name of the first site, which is the active site initially.
          second:
            type: str
            required: true
            description: Name of the second site.
          engine:
            type: str
            required: true
            choices: [mariadb, mysql]
            description: Database server software.
          mode:
            type: str
            required: true
            choices: [galera, group_replication, replication]
            description: How the nodes of one site replicate.
          nodes:
            type: list
            elements: dict
            required: true
            description: The `name`, `address` and `site` of each node. The site of the witness is empty.
          lease:
            type: int
            required: true
            description: >-
              Seconds for which the active site keeps accepting writes after it loses contact with both the other site and the
              witness. 0 for no limit.
          max_lag:
            type: int
            required: true
            description: Maximum replication lag, in seconds, at which the passive site still serves reads.
          domain:
            type: int
            required: true
            description: GTID domain of the database.
          port:
            type: int
            required: true
            description: Port of the database servers.
          secret:
            type: str
            required: true
            description: Name of the secret with the replication password. Empty on the witness.
      sites_shares:
        type: list
        elements: dict
        description: The shares for which this node stores a GlusterFS brick or is the witness.
        options:
          name:
            type: str
            required: true
            description: Name of the first site, which is also the name of its GlusterFS volume. This site is active initially.
          second:
            type: str
            required: true
            description: Name of the second site, which is also the name of its GlusterFS volume.
          nodes:
            type: list
            elements: dict
            required: true
            description: As in `sites_pairs`.
          lease:
            type: int
            required: true
            description: As in `sites_pairs`.
          interval:
            type: int
            required: true
            description: Interval in seconds at which the files are copied to the other site.
          folder:
            type: str
            required: true
            description: Directory in which role glusterfs keeps its bricks.
