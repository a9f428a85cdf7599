"""Define the alerts about databases."""

from collections.abc import Iterator, Mapping

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, absent_expr, urgent_seconds
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.site_pairs import pair_of


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about databases."""
    for_seconds, databases = urgent_seconds(monitoring), topology.databases
    if not databases:
        return
    yield Alert(
        "DatabaseNoWriter",
        " or ".join(
            no_writer_expr(topology, name) for name, database in databases.items() if not database.second_site
        ),
        "critical",
        "no node of database <database> reports that it accepts writes",
        for_seconds,
    )
    single_writer = [name for name, database in databases.items() if database.mode != "galera"]
    if single_writer:
        yield Alert(
            "DatabaseTwoWriters",
            f'count by (database) (cluster_database_writable{{database=~"{"|".join(single_writer)}"}} == 1) > 1',
            "critical",
            "<value> nodes of database <database> accept writes at the same time",
            for_seconds,
        )
    yield Alert(
        "DatabaseServerDown",
        "mysql_up == 0",
        "critical",
        "the database server on <instance> does not answer",
        for_seconds,
    )
    yield Alert(
        "DatabaseNodeUnfit",
        f"cluster_database_readable{non_delayed_selector(databases)} == 0",
        "warning",
        "<instance> cannot serve reads for database <database>: it is lagging, disconnected or stopped",
        for_seconds,
    )
    limit = monitoring.thresholds.connections_percent
    yield Alert(
        "DatabaseConnections",
        f"100 * mysql_global_status_threads_connected / mysql_global_variables_max_connections > {limit}",
        "warning",
        "the database server on <instance> uses <value> % of its connection limit",
        for_seconds,
    )
    yield from replication_alerts(
        {name: database for name, database in databases.items() if database.mode == "replication"}, for_seconds
    )
    yield from quorum_alerts(
        {name: database for name, database in databases.items() if database.mode != "replication"}, for_seconds
    )
    yield from standby_alerts(
        {name: database for name, database in databases.items() if database.standby}, for_seconds
    )


def no_writer_expr(topology: Topology, name: str) -> str:
    """Return a PromQL expression that matches if no node at any of a database's sites accepts writes."""
    if (pair := pair_of(topology, name)) is None:
        return absent_expr("cluster_database_writable", "database", [name])
    writable = f'cluster_database_writable{{database=~"{"|".join(pair.sites)}"}} == 1'
    return f'label_replace(absent({writable}), "database", "{name}", "", "")'


def replication_alerts(databases: dict[str, Database], for_seconds: int) -> Iterator[Alert]:
    """Yield the alerts about a primary and its replicas."""
    if not databases:
        return
    yield Alert(
        "ReplicationStopped",
        "cluster_database_replication_running == 0",
        "critical",
        "<instance> is not replicating from the primary of database <database>",
        for_seconds,
    )
    yield Alert(
        "ReplicationLagging",
        " or ".join(expr for name, database in databases.items() for expr in lag_exprs(name, database)),
        "warning",
        "<instance> is <duration> behind the primary of database <database>",
        for_seconds,
    )
    yield Alert(
        "WritesUnacknowledged",
        "cluster_database_acknowledging_replicas == 0",
        "critical",
        "no replica acknowledges the writes of <instance>, the primary of database <database>",
        for_seconds,
    )


def lag_exprs(name: str, database: Database) -> Iterator[str]:
    """Yield PromQL expressions that match lagging replicas. A node's configured delay adds to its limit."""
    metric, selector = "cluster_database_lag_seconds", f'database="{name}"'
    not_delayed = f',instance!~"{"|".join(database.delayed)}"' if database.delayed else ""
    yield f"{metric}{{{selector}{not_delayed}}} > {max_lag_seconds(database)}"
    for node in database.delayed:
        yield f'{metric}{{{selector},instance="{node}"}} > {database.delay(node) + max_lag_seconds(database)}'


def standby_alerts(databases: dict[str, Database], for_seconds: int) -> Iterator[Alert]:
    """Yield the alerts about standbys. These alerts are not urgent, because standbys serve no clients."""
    if not databases:
        return
    yield Alert(
        "StandbyDiverged",
        "cluster_standby_diverged == 1",
        "warning",
        "the standby of database <database> on <instance> has diverged from the database, and has stopped",
        for_seconds,
    )
    yield Alert(
        "StandbyStopped",
        "cluster_standby_follows == 0 unless cluster_standby_diverged == 1",
        "warning",
        "the standby of database <database> on <instance> is not replicating",
        NON_URGENT_FACTOR * for_seconds,
    )
    metric = "cluster_standby_lag_seconds"
    lag_conditions = (
        f'{metric}{{database="{name}",instance="{node}"}} > {delay // SECOND + max_lag_seconds(database)}'
        for name, database in databases.items()
        for node, delay in database.standby.items()
    )
    yield Alert(
        "StandbyLagging",
        " or ".join(lag_conditions),
        "warning",
        "the standby of database <database> on <instance> is <duration> behind, more than its configured delay",
        NON_URGENT_FACTOR * for_seconds,
    )


def non_delayed_selector(databases: Mapping[str, Database]) -> str:
    """Return a label selector that excludes delayed replicas, or "" if there are none.

    Delayed replicas never serve reads, so they must not trigger the alert about nodes that cannot serve reads.
    """
    delayed = [node for database in databases.values() for node in database.delayed]
    return f'{{instance!~"{"|".join(delayed)}"}}' if delayed else ""


def max_lag_seconds(database: Database) -> int:
    """Return the maximum permitted lag of a node, in seconds."""
    return max(1, database.max_lag // SECOND)


def quorum_alerts(databases: dict[str, Database], for_seconds: int) -> Iterator[Alert]:
    """Yield the alerts about quorum-based databases: Galera and Group Replication."""
    if not databases:
        return
    yield Alert(
        "QuorumLost",
        "cluster_database_quorum == 0",
        "critical",
        "<instance> cannot reach a majority of the nodes of database <database>",
        for_seconds,
    )
    size_conditions = (
        f'cluster_database_members{{database="{name}"}} < {len(database.voters)}'
        for name, database in databases.items()
    )
    yield Alert(
        "GroupSmall",
        " or ".join(size_conditions),
        "warning",
        "<instance> sees only <value> members of database <database>",
        for_seconds,
    )
