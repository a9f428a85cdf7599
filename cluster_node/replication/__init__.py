"""Manage the replication from a MariaDB or MySQL primary to its replicas."""
