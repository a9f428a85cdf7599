---
argument_specs:
  main:
    short_description: Make, keep and test backups of databases
    options:
      backup_engine:
        type: str
        choices: [mariadb, mysql]
        description: The database engine.
      backup_node:
        type: str
        description: Name of this node.
      backup_cluster:
        type: str
        description: Name of the cluster. restic records it as the host name of each snapshot.
      backup_store:
        type: str
        description: Directory of the repository, or a bucket in restic's format.
      backup_s3:
        type: dict
        description: Settings of the S3 bucket. Give all fields for a bucket, or none for a directory.
        options:
          endpoint:
            type: str
            description: Address of the store.
          bucket:
            type: str
            description: Name of the bucket.
          bucket_lookup:
            type: str
            choices: [dns, path]
            description: Whether requests name the bucket in the host name (dns) or in the URL path (path).
          region:
            type: str
            description: Region of the bucket; empty if the store reports it.
          authority:
            type: str
            description: File on the control machine with the CA certificate of the store; empty if nodes trust it already.
          access_key_id:
            type: str
            description: Name of the secret with the access key ID.
          secret_access_key:
            type: str
            description: Name of the secret with the secret access key.
      backup_secret:
        type: str
        description: Name of the secret with the key of the repository.
      backup_compression:
        type: str
        choices: ["off", auto, max]
        description: restic's compression mode.
      backup_port:
        type: int
        description: Port on which database nodes provide copies (role backup_source).
      backup_sets_port:
        type: int
        description: Port on which nodes provide files (role backup_files).
      backup_certificate:
        type: path
        description: Directory with the node's certificate and key.
      backup_authority:
        type: path
        description: CA certificate that this node trusts.
      backup_megabytes_per_second:
        type: int
        description: Speed limit for copying a database from a node, or 0 for no limit.
      backup_jitter_seconds:
        type: int
        description: Maximum random delay before scheduled copies and restore tests start.
      backup_keep:
        type: dict
        description: How long backups are kept.
        options:
          daily:
            type: int
            required: true
            description: Number of days whose last full copy is kept.
          weekly:
            type: int
            required: true
            description: Number of weeks whose last full copy is kept.
          monthly:
            type: int
            required: true
            description: Number of months whose last full copy is kept.
          binlogs_seconds:
            type: int
            required: true
            description: How far back point-in-time recovery is possible, in seconds.
      backup_databases:
        type: list
        elements: dict
        description: The databases that are backed up.
        options:
          name:
            type: str
            required: true
            description: Name of the database.
          engine:
            type: str
            choices: [mariadb, mysql]
            required: true
            description: Engine of the database.
          mode:
            type: str
            choices: [galera, group_replication, replication]
            required: true
            description: How the nodes of the database replicate.
          domain:
            type: int
            required: true
            description: The GTID domain that all nodes of the database replicate.
          nodes:
            type: list
            elements: dict
            required: true
            description: The nodes of the database.
            options:
              name:
                type: str
                required: true
                description: Name of the node, as in its certificate.
              address:
                type: str
                required: true
                description: IP address of the node.
          full:
            type: str
            required: true
            description: Schedule of full copies, as a systemd calendar event.
          incremental:
            type: str
            required: true
            description: Schedule of incremental copies.
          binlogs_seconds:
            type: int
            required: true
            description: Seconds between two downloads of binary logs.
          proof:
            type: str
            required: true
            description: Schedule of restore tests.
          topology:
            type: str
            required: true
            description: Hash of the database's description in the topology. It is stored with each backup.
      backup_sets:
        type: list
        elements: dict
        description: The file sets that are backed up. A set consists of files of nodes, or of snapshots of a service.
        options:
          name:
            type: str
            required: true
            description: Name of the file set.
          nodes:
            type: list
            elements: dict
            required: true
            description: The nodes with these files.
            options:
              name:
                type: str
                required: true
                description: Name of the node, as in its certificate.
              address:
                type: str
                required: true
                description: IP address of the node.
          fetched:
            type: str
            required: true
            description: Schedule of copies, as a systemd calendar event.
          program:
            type: str
            description: For snapshots of a service, the program that tests them. Omitted for plain files.
      backup_test_packages:
        type: list
        elements: str
        description: Server packages that are needed to test snapshots of services.
      backup_test_units:
        type: list
        elements: str
        description: Units of the packages in backup_test_packages. They are masked, so that they never start.
