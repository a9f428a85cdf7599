"""Dashboard of databases of all engines and modes."""

from cluster_cli.services.monitoring.dashboards.panel import DATABASE, YES_NO, Dashboard, Panel, Query, Row, query

OF = '{database=~"$database"}'
# The exporter's metrics have no label `database`. This join adds it, and keeps only the selected databases.
IN = (
    "* on (instance) group_left (database) max by (instance, database) (cluster_database_writable"
    + OF
    + " >= bool 0)"
)
HANDLERS = "delete|read_key|read_next|read_rnd_next|update|write"
STATUS = "mysql_global_status_{}"


def rate(name: str) -> str:
    """Return PromQL for the rate of a counter of the servers."""
    return f"rate({STATUS.format(name)}[$__rate_interval]) {IN}"


def now(name: str) -> str:
    """Return PromQL for a value of the servers."""
    return f"{STATUS.format(name)} {IN}"


DATABASES = Dashboard(
    "databases",
    "Databases",
    "Which nodes accept writes and reads, and the load of their servers.",
    (
        Row(
            "Availability",
            (
                Panel(
                    "Writes",
                    query(f"cluster_database_writable{OF}", "{{database}} {{instance}}"),
                    "Whether load balancers can send writes to a node.",
                    "states",
                    words=YES_NO,
                ),
                Panel(
                    "Reads",
                    query(f"cluster_database_readable{OF}", "{{database}} {{instance}}"),
                    "Whether load balancers can send reads to a node. Delayed nodes serve no reads.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
            ),
        ),
        Row(
            "Servers",
            (
                Panel(
                    "Responding servers",
                    query(f"mysql_up {IN}", "{{database}} {{instance}}"),
                    "Whether the server responds on its own node.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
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
                        f"{STATUS.format('threads_connected')} / mysql_global_variables_max_connections {IN}",
                        "{{database}} {{instance}}",
                    ),
                    "Share of the maximum number of connections.",
                    unit="percentunit",
                    highest=1,
                ),
                Panel(
                    "Running threads",
                    query(now("threads_running"), "{{database}} {{instance}}"),
                    "Connections that are executing a statement.",
                ),
                Panel(
                    "Reads and changes",
                    query(
                        "sum by (database, command) (rate(mysql_global_status_commands_total"
                        f'{{command=~"select|insert|update|delete|replace|commit"}}[$__rate_interval]) {IN})',
                        "{{database}} {{command}}",
                    ),
                    "Statements per second on all nodes, by command, without replicated ones.",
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
                    "Bytes per second from and to clients and replicas.",
                    unit="Bps",
                ),
                Panel(
                    "Failed logins",
                    query(rate("aborted_connects"), "{{database}} {{instance}}"),
                    "Failed logins per second: a wrong password, an aborted handshake, or no free connection.",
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
                        f' (mysql_global_status_buffer_pool_pages{{state=~"data|free|misc"}}) {IN}',
                        "{{database}} {{instance}}",
                    ),
                    "Used share of the buffer pool. It is normally full after some time.",
                    unit="percentunit",
                    highest=1,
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
                        f'{{handler=~"{HANDLERS}"}}[$__rate_interval]) {IN})',
                        "{{database}} {{handler}}",
                    ),
                    "Row operations per second on all nodes. read_rnd_next: full table scans.",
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
                    query(f"mysql_global_status_buffer_pool_dirty_pages {IN}", "{{database}} {{instance}}"),
                    "Pages that are not in the data files yet. They are in the log, so a crash loses no data.",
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
    needs="databases",
)
