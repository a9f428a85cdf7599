---
argument_specs:
  main:
    short_description: Make, store and test database backups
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
        description: Settings of the S3 bucket. For a bucket, set all fields. For a directory, leave this empty.
        options:
          endpoint:
            type: str
            description: Address of the S3 server.
          bucket:
            type: str
            description: Name of the bucket.
          bucket_lookup:
            type: str
            choices: [dns, path]
            description: Whether requests name the bucket in the host name (dns) or in the URL path (path).
          region:
            type: str
            description: Region of the bucket. Empty if the S3 server reports the region.
          authority:
            type: str
            description: Path of the S3 server's CA certificate on the control machine. Empty if the nodes already trust that CA.
          access_key_id:
            type: str
            description: Name of the secret that holds the access key ID.
          secret_access_key:
            type: str
            description: Name of the secret that holds the secret access key.
      backup_secret:
        type: str
        description: Name of the secret that holds the repository's key.
      backup_compression:
        type: str
        choices: ["off", auto, max]
        description: restic's compression mode.
      backup_port:
        type: int
        description: Port on which database nodes provide backups of their data (role backup_source).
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
        description: Maximum random delay before scheduled backups and restore tests start.
      backup_keep:
        type: dict
        description: How long backups are kept.
        options:
          daily:
            type: int
            required: true
            description: Number of daily backups to keep. The last full backup of each day is kept.
          weekly:
            type: int
            required: true
            description: Number of weekly backups to keep. The last full backup of each week is kept.
          monthly:
            type: int
            required: true
            description: Number of monthly backups to keep. The last full backup of each month is kept.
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
            description: Schedule of full backups, as a systemd calendar event.
          incremental:
            type: str
            required: true
            description: Schedule of incremental backups.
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
            description: Hash of the database's section in the topology. The hash is stored with each backup.
      backup_sets:
        type: list
        elements: dict
        description: The file sets that are backed up. A set consists of files on nodes or of a service's snapshots.
        options:
          name:
            type: str
            required: true
            description: Name of the file set.
          nodes:
            type: list
            elements: dict
            required: true
            description: The nodes that have these files.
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
            description: Schedule of backups, as a systemd calendar event.
          proof:
            type: str
            description: Schedule of restore tests. Omit it for snapshots, which are tested after each backup.
          moves:
            type: bool
            description: Whether one node's copy is enough, because the nodes share the files or pass them on. False by default.
          program:
            type: str
            description: Program that tests the service's snapshots. Omit it if the set consists of plain files.
      backup_test_packages:
        type: list
        elements: str
        description: Packages of the servers, such as etcd, that this node needs in order to test the snapshots of services.
      backup_test_units:
        type: list
        elements: str
        description: systemd units of the packages in backup_test_packages. The role masks these units, so that they never start.
