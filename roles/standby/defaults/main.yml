---
# Server ID, unique among all replicas of the same database.
standby_server_id: 1
# Port at which database nodes provide copies and report their state (role backup_source).
standby_source_port: 9201
# Directory with the certificate and key that identify this node, and the CA certificate.
standby_certificate: /etc/cluster/certificates/backup
standby_authority: /etc/cluster/certificates/ca.pem
# Percentage of the node's memory for each InnoDB buffer pool. Containers get 64 MB, because they cannot see their memory limit.
standby_memory_percent: 20
# This node keeps a delayed copy of each of these databases. meta/argument_specs.yml describes their fields.
standby_databases: []
