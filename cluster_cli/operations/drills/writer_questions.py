"""The SQL queries that ask a server whether it accepts writes. The first column of the answer is 1 if it does."""

# A server that does not wait for replicas accepts writes alone. A disconnected primary still counts its replicas
# for a while, so no write may be waiting for a replica either.
PRIMARY_QUESTION = (
    "SELECT @@read_only = 0 AND (NOT @@rpl_semi_sync_{role}_enabled OR VARIABLE_VALUE > 0 AND NOT EXISTS "
    "(SELECT 1 FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync ACK%' AND time > 1)) "
    "AS accepts, NOT @@rpl_semi_sync_{role}_enabled AS alone "
    "FROM {schema}.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_{role}_clients'"
)
PRIMARY_QUESTIONS = {  # for mode replication, by engine
    "mariadb": PRIMARY_QUESTION.format(schema="information_schema", role="master"),
    "mysql": PRIMARY_QUESTION.format(schema="performance_schema", role="source"),
}
# Not super_read_only: it is off during a clone, although only root can write then. offline_mode keeps writes away
# from a new group, where they could hang, but it does not stop root.
GROUP_QUESTION = "SELECT @@read_only = 0 AND @@offline_mode = 0 AS accepts, 0 AS alone"
NOT_READ_ONLY = "SELECT @@global.read_only = 0"
