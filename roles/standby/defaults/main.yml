---
# Server ID, unique among all replicas of the same database.
standby_server_id: 1
# Port on which database nodes report their state and serve copies of their data (role backup_source).
standby_source_port: 9201
# Directory with the certificate and key that identify this node.
standby_certificate: /etc/cluster/certificates/backup
# File with the CA certificate.
standby_authority: /etc/cluster/certificates/ca.pem
# Percentage of the node's memory for each InnoDB buffer pool. In a container, each pool is 64 MB instead, because a container
# cannot see its memory limit.
standby_memory_percent: 20
# This node runs a delayed replica of each of these databases. meta/argument_specs.yml describes their fields.
standby_databases: []
