"""Define the dashboard that applies to all databases, regardless of their engine and mode."""

from cluster_cli.contract.dashboards import (
    YES_NO,
    Condition,
    Dashboard,
    Panel,
    Query,
    Row,
    Variable,
    query,
    yes_no,
)

SELECTOR = '{database=~"$database"}'
# The exporter's metrics have no label `database`. This join adds it, and keeps only the selected databases.
DATABASE_JOIN = (
    "* on (instance) group_left (database) max by (instance, database) (cluster_database_writable"
    + SELECTOR
    + " >= bool 0)"
)
HANDLERS = "delete|read_key|read_next|read_rnd_next|update|write"
STATUS_METRIC = "mysql_global_status_{}"


def rate(name: str) -> str:
    """Return PromQL for the per-second rate of one of the servers' status counters."""
    return f"rate({STATUS_METRIC.format(name)}[$__rate_interval]) {DATABASE_JOIN}"


def current_value(name: str) -> str:
    """Return PromQL for the current value of one of the servers' status variables."""
    return f"{STATUS_METRIC.format(name)} {DATABASE_JOIN}"


def has_mode(mode: str) -> Condition:
    """Return the condition that a cluster has a database of this mode."""
    return lambda topology: any(database.mode == mode for database in topology.databases.values())


DATABASE = Variable("database", "Database", "cluster_database_writable", "database")
DATABASES = Dashboard(
    "databases",
    "Databases",
    "Which nodes accept writes and reads, and the load on their database servers.",
    (
        Row(
            "Availability",
            (
                Panel(
                    "Writes",
                    query(f"cluster_database_writable{SELECTOR}", "{{database}} {{instance}}"),
                    "Whether load balancers can send writes to a node.",
                    "states",
                    value_texts=YES_NO,
                ),
                yes_no(
                    "Reads",
                    f"cluster_database_readable{SELECTOR}",
                    "{{database}} {{instance}}",
                    "Whether load balancers can send reads to a node. Delayed nodes serve no reads.",
                ),
            ),
        ),
        Row(
            "Servers",
            (
                yes_no(
                    "Responding servers",
                    f"mysql_up {DATABASE_JOIN}",
                    "{{database}} {{instance}}",
                    "Whether each database server responds to local connections.",
                ),
                Panel(
                    "Queries",
                    query(rate("queries"), "{{database}} {{instance}}"),
                    "Statements per second.",
                    unit="ops",
                ),
                Panel(
                    "Connections in use",
                    query(
                        f"{STATUS_METRIC.format('threads_connected')}"
                        f" / mysql_global_variables_max_connections {DATABASE_JOIN}",
                        "{{database}} {{instance}}",
                    ),
                    "Open connections as a share of the connection limit.",
                    unit="percentunit",
                    scale_max=1,
                ),
                Panel(
                    "Running threads",
                    query(current_value("threads_running"), "{{database}} {{instance}}"),
                    "Connections that are executing a statement.",
                ),
                Panel(
                    "Reads and changes",
                    query(
                        "sum by (database, command) (rate(mysql_global_status_commands_total"
                        f'{{command=~"select|insert|update|delete|replace|commit"}}[$__rate_interval])'
                        f" {DATABASE_JOIN})",
                        "{{database}} {{command}}",
                    ),
                    "Statements per second on all nodes, by command. Replicated statements are not counted.",
                    unit="ops",
                ),
                Panel(
                    "Slow queries",
                    query(rate("slow_queries"), "{{database}} {{instance}}"),
                    "Statements per second that take longer than long_query_time.",
                    unit="ops",
                ),
                Panel(
                    "Network traffic",
                    (
                        Query(rate("bytes_received"), "{{database}} {{instance}} received"),
                        Query(rate("bytes_sent"), "{{database}} {{instance}} sent"),
                    ),
                    "Bytes per second that each server exchanges with clients and replicas.",
                    unit="Bps",
                ),
                Panel(
                    "Failed logins",
                    query(rate("aborted_connects"), "{{database}} {{instance}}"),
                    "Logins per second that fail because of a wrong password, an aborted handshake"
                    " or the connection limit.",
                    unit="cps",
                ),
            ),
        ),
        Row(
            "InnoDB",
            (
                Panel(
                    "Buffer pool in use",
                    query(
                        f'1 - mysql_global_status_buffer_pool_pages{{state="free"}}'
                        " / on (instance) sum by (instance)"
                        f' (mysql_global_status_buffer_pool_pages{{state=~"data|free|misc"}}) {DATABASE_JOIN}',
                        "{{database}} {{instance}}",
                    ),
                    "Share of the buffer pool that is in use. It is normal for the pool to fill up over time.",
                    unit="percentunit",
                    scale_max=1,
                ),
                Panel(
                    "Disk reads",
                    query(rate("innodb_buffer_pool_reads"), "{{database}} {{instance}}"),
                    "Reads per second that the buffer pool could not serve.",
                    unit="ops",
                ),
                Panel(
                    "Rows",
                    query(
                        "sum by (database, handler) (rate(mysql_global_status_handlers_total"
                        f'{{handler=~"{HANDLERS}"}}[$__rate_interval]) {DATABASE_JOIN})',
                        "{{database}} {{handler}}",
                    ),
                    "Row operations per second on all nodes. `read_rnd_next` counts reads in full table scans.",
                    unit="ops",
                ),
                Panel(
                    "Lock waits",
                    query(rate("innodb_row_lock_waits"), "{{database}} {{instance}}"),
                    "Waits for row locks per second.",
                    unit="ops",
                ),
                Panel(
                    "Dirty pages",
                    query(
                        f"mysql_global_status_buffer_pool_dirty_pages {DATABASE_JOIN}", "{{database}} {{instance}}"
                    ),
                    "Changed pages that are not yet written to the data files. The changes are in the redo log,"
                    " so a crash loses no data.",
                ),
                Panel(
                    "Temporary tables on disk",
                    query(rate("created_tmp_disk_tables"), "{{database}} {{instance}}"),
                    "Temporary tables created on disk per second.",
                    unit="ops",
                ),
            ),
        ),
    ),
    (DATABASE,),
    applies=lambda topology: topology.databases,
)
