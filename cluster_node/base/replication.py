"""A file that keeps a database server from replicating after its start."""

NO_REPLICATION = "/run/cluster-follows-nobody"  # while this file exists, role replication starts no replication
