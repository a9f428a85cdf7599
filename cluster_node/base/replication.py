"""The path of a marker file that keeps a database server from replicating after it starts."""

# While this file exists, the programs of the role `replication` do not start replication.
NO_REPLICATION_FILE = "/run/cluster-follows-nobody"
