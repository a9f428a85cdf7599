"""Define the SQL queries that check whether a server accepts writes. If it does, the first column is 1."""

# A writable server accepts writes if it does not wait for replicas (column `alone`), or if it has a replica.
# A disconnected primary still counts its replicas for a while, so the query also checks that no write is waiting
# for a replica.
PRIMARY_QUERY = (
    "SELECT @@read_only = 0 AND (NOT @@rpl_semi_sync_{role}_enabled OR VARIABLE_VALUE > 0 AND NOT EXISTS "
    "(SELECT 1 FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync ACK%' AND time > 1)) "
    "AS accepts, NOT @@rpl_semi_sync_{role}_enabled AS alone "
    "FROM {schema}.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_{role}_clients'"
)
PRIMARY_QUERIES = {  # the query for each engine in mode `replication`
    "mariadb": PRIMARY_QUERY.format(schema="information_schema", role="master"),
    "mysql": PRIMARY_QUERY.format(schema="performance_schema", role="source"),
}
# This query does not use super_read_only, because that setting is off during a clone, when only root can write.
# offline_mode keeps writes away from a new group, where they could hang. It does not stop root, so the query
# checks this setting too.
GROUP_QUERY = "SELECT @@read_only = 0 AND @@offline_mode = 0 AS accepts, 0 AS alone"
NOT_READ_ONLY = "SELECT @@global.read_only = 0"
