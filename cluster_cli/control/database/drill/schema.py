"""The temporary schema and user of the test client of a database."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.drill.writer_questions import NOT_READ_ONLY, PRIMARY_QUERIES
from cluster_cli.control.database.live import CLIENTS, LiveDatabase
from cluster_cli.control.database.shell import find_writer
from cluster_cli.nodes import ssh
from cluster_node.database.drill import TABLE

SCHEMA = ACCOUNT = "cluster_drill"
PROBE_TABLE = "probes"  # the table for test writes, which show whether a node is writable
REMOVE_SQL = f"DROP USER IF EXISTS {ACCOUNT}; DROP DATABASE IF EXISTS {SCHEMA};"
# A timer on the database nodes removes the drill's schema and user if the control machine fails.
TIMER, CLEANUP_DELAY_SECONDS = "cluster-drill-rows", 900  # the delay must be longer than a drill
CREATE_SQL = (
    f"{REMOVE_SQL} CREATE DATABASE {SCHEMA}; "
    f"CREATE USER '{ACCOUNT}'@'%' IDENTIFIED BY '{{password}}' REQUIRE SSL; "
    f"GRANT ALL ON {SCHEMA}.* TO '{ACCOUNT}'@'%'; CREATE TABLE {SCHEMA}.{TABLE} (id BIGINT PRIMARY KEY, "
    "writer INT NOT NULL, sequence INT NOT NULL, payload VARCHAR(200) NOT NULL) ENGINE = InnoDB; "
    f"CREATE TABLE {SCHEMA}.{PROBE_TABLE} (id INT PRIMARY KEY, moment DATETIME(6)) ENGINE = InnoDB;"
)


def if_writable_command(client: str, sql: str, query: str = NOT_READ_ONLY) -> str:
    """Return a shell command that runs `sql` only if `query` shows that the server accepts writes.

    On a replica, `sql` would create errant GTIDs, which are transactions that the primary does not have.
    """
    return f'[ "$({client} -e {ssh.shell_quote(query)} | cut -f1)" != 1 ] || {client} -e {ssh.shell_quote(sql)}'


def removal_query(live: LiveDatabase) -> str:
    """Return the query that checks whether a server can drop the test user.

    In mode `replication`, the primary needs a replica to confirm DROP USER. Without a replica, that statement
    hangs, and on MySQL it also blocks all logins.
    """
    return PRIMARY_QUERIES[live.database.engine] if live.database.mode == "replication" else NOT_READ_ONLY


def remove_rows(live: LiveDatabase) -> None:
    """Remove the test schema and the test user of a drill from a database."""
    node = find_writer(live)
    if live.database.mode == "replication" and live.query(node, removal_query(live))[0][0] != "1":
        message, reason = f"the test rows of {live.name} were not removed", "no replica confirms writes"
        raise ClusterError(
            message, where=node, why=reason, hint="see `cluster status`; the next drill will remove them"
        )
    live.query(node, REMOVE_SQL)
    live.on_all(live.nodes, lambda node: live.run(node, f"systemctl stop {TIMER}.timer"))


def remove_rows_later(live: LiveDatabase) -> None:
    """Start a timer on the database's nodes that removes the test schema and user. `remove_rows` cancels it."""
    command = if_writable_command(CLIENTS[live.database.engine], REMOVE_SQL, removal_query(live))
    unit = (
        f"systemd-run --quiet --collect --unit={TIMER} --on-active={CLEANUP_DELAY_SECONDS} "
        f"sh -c {ssh.shell_quote(command)}"
    )
    live.on_all(live.nodes, lambda node: live.run(node, f"systemctl stop {TIMER}.timer; {unit}"))
