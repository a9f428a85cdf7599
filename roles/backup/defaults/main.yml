---
# The database engine: mariadb or mysql. A node cannot have both, because their packages conflict.
backup_engine: mariadb
backup_node: "{{ inventory_hostname }}"
# Name of the cluster. restic records it as the host name of each snapshot.
backup_cluster: cluster
# Directory of the repository, or a bucket in restic's format, "s3:https://HOST/BUCKET/PREFIX".
backup_store: /srv/cluster-backup
# Settings of the S3 bucket, or empty for a directory. meta/argument_specs.yml describes the fields.
backup_s3: {}
# Name of the secret that holds the repository's key.
backup_secret: backup_repository.node
# restic's compression mode: off, auto or max.
backup_compression: auto
# Port on which database nodes provide backups of their data (role backup_source).
backup_port: 9201
# Port on which nodes provide files (role backup_files).
backup_sets_port: 9202
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
backup_certificate: /etc/cluster/certificates/backup
backup_authority: /etc/cluster/certificates/ca.pem
# Speed limit for copying a database from a node, or 0 for no limit.
backup_megabytes_per_second: 0
backup_jitter_seconds: 600
backup_keep: {daily: 7, weekly: 5, monthly: 6, binlogs_seconds: 1209600}
# The databases that are backed up. meta/argument_specs.yml describes their fields.
backup_databases: []
# The file sets that are backed up. A set consists of files on nodes (role backup_files) or of a service's snapshots.
# meta/argument_specs.yml describes the fields.
backup_sets: []
# To test the snapshots of a service such as etcd, this node needs the service's server. These are the server's packages and their
# systemd units. The role masks the units, so that they never start.
backup_test_packages: []
backup_test_units: []
