"""Define the SQL queries that check whether a server accepts writes. If it does, the first column is 1."""

# The query for semi-synchronous replication. A server accepts writes only if read_only is off. In addition, the
# server must either have a replica, or be configured not to wait for replicas (column `alone`). A primary that has
# lost its replicas still reports them as connected for a while. So the query also checks that no write is waiting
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
# The query for Group Replication. It checks read_only instead of super_read_only, which would be misleading: while
# a member clones data, super_read_only is off although only root can write.
# The query also checks offline_mode. That setting keeps clients out while a new group starts, since their writes
# could hang then. The query runs as root, whom offline_mode does not keep out, so it has to read the setting.
GROUP_QUERY = "SELECT @@read_only = 0 AND @@offline_mode = 0 AS accepts, 0 AS alone"
NOT_READ_ONLY = "SELECT @@global.read_only = 0"
