"""Alerts about databases."""

from collections.abc import Iterator, Mapping

from cluster_cli.contract.alerts import NOT_URGENT, Alert, absent, urgent_seconds
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.site_pairs import pair_of


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about databases."""
    now, known = urgent_seconds(monitoring), topology.databases
    if not known:
        return
    yield Alert(
        "DatabaseNoWriter",
        " or ".join(no_writer(topology, name) for name, each in known.items() if not each.second_site),
        "critical",
        "no node of database <database> takes writes",
        now,
    )
    alone = [name for name, each in known.items() if each.mode != "galera"]
    if alone:
        yield Alert(
            "DatabaseTwoWriters",
            f'count by (database) (cluster_database_writable{{database=~"{"|".join(alone)}"}} == 1) > 1',
            "critical",
            "<value> nodes of database <database> take writes at the same time",
            now,
        )
    yield Alert(
        "DatabaseServerDown",
        "mysql_up == 0",
        "critical",
        "the database server on <instance> does not answer",
        now,
    )
    yield Alert(
        "DatabaseNodeUnfit",
        f"cluster_database_readable{without_delayed(known)} == 0",
        "warning",
        "<instance> cannot serve reads of database <database>: it is lagging, disconnected or stopped",
        now,
    )
    limit = monitoring.thresholds.connections_percent
    yield Alert(
        "DatabaseConnections",
        f"100 * mysql_global_status_threads_connected / mysql_global_variables_max_connections > {limit}",
        "warning",
        "the database server on <instance> uses <value> % of its connection limit",
        now,
    )
    yield from replicating({name: each for name, each in known.items() if each.mode == "replication"}, now)
    yield from grouped({name: each for name, each in known.items() if each.mode != "replication"}, now)
    yield from standing_by({name: each for name, each in known.items() if each.standby}, now)


def no_writer(topology: Topology, name: str) -> str:
    """Return PromQL that has a result if no node of a database takes writes, at either of its sites."""
    if (pair := pair_of(topology, name)) is None:
        return absent("cluster_database_writable", "database", [name])
    writable = f'cluster_database_writable{{database=~"{"|".join(pair.sites)}"}} == 1'
    return f'label_replace(absent({writable}), "database", "{name}", "", "")'


def replicating(known: dict[str, Database], now: int) -> Iterator[Alert]:
    """Yield the alerts about a primary and its replicas."""
    if not known:
        return
    yield Alert(
        "ReplicationStopped",
        "cluster_database_replication_running == 0",
        "critical",
        "<instance> is not replicating from the primary of database <database>",
        now,
    )
    yield Alert(
        "ReplicationLagging",
        " or ".join(expr for name, each in known.items() for expr in lagging(name, each)),
        "warning",
        "<instance> is <duration> behind the primary of database <database>",
        now,
    )
    yield Alert(
        "WritesUnacknowledged",
        "cluster_database_acknowledging_replicas == 0",
        "critical",
        "no replica acknowledges the writes of <instance>, the primary of database <database>",
        now,
    )


def lagging(name: str, database: Database) -> Iterator[str]:
    """Yield PromQL for replicas with too much lag. The limit of a delayed node includes its delay."""
    metric, of = "cluster_database_lag_seconds", f'database="{name}"'
    others = f',instance!~"{"|".join(database.delayed)}"' if database.delayed else ""
    yield f"{metric}{{{of}{others}}} > {max_lag(database)}"
    for node in database.delayed:
        yield f'{metric}{{{of},instance="{node}"}} > {database.delay(node) + max_lag(database)}'


def standing_by(known: dict[str, Database], now: int) -> Iterator[Alert]:
    """Yield the alerts about standbys. They are not urgent, because standbys serve no clients."""
    if not known:
        return
    yield Alert(
        "StandbyStopped",
        "cluster_standby_follows == 0",
        "warning",
        "the standby of database <database> on <instance> is not replicating",
        NOT_URGENT * now,
    )
    metric = "cluster_standby_lag_seconds"
    late = (
        f'{metric}{{database="{name}",instance="{node}"}} > {delay // SECOND + max_lag(each)}'
        for name, each in known.items()
        for node, delay in each.standby.items()
    )
    yield Alert(
        "StandbyLagging",
        " or ".join(late),
        "warning",
        "the standby of database <database> on <instance> is <duration> behind, more than its configured delay",
        NOT_URGENT * now,
    )


def without_delayed(known: Mapping[str, Database]) -> str:
    """Return a selector that excludes delayed nodes, because they serve no reads; empty if no node is delayed."""
    delayed = [node for each in known.values() for node in each.delayed]
    return f'{{instance!~"{"|".join(delayed)}"}}' if delayed else ""


def max_lag(database: Database) -> int:
    """Return the maximum permitted lag of a node, in seconds."""
    return max(1, database.max_lag // SECOND)


def grouped(known: dict[str, Database], now: int) -> Iterator[Alert]:
    """Yield the alerts about quorum-based databases: Galera and Group Replication."""
    if not known:
        return
    yield Alert(
        "QuorumLost",
        "cluster_database_quorum == 0",
        "critical",
        "<instance> cannot reach a majority of the nodes of database <database>",
        now,
    )
    sizes = (f'cluster_database_members{{database="{name}"}} < {len(each.voters)}' for name, each in known.items())
    yield Alert(
        "GroupSmall",
        " or ".join(sizes),
        "warning",
        "<instance> sees only <value> members of database <database>",
        now,
    )
