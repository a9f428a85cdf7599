"""Keep a MySQL server in its Group Replication group."""
