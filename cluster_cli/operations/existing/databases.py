"""Decide what happens to databases that `cluster` did not create."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.existing.data_directory import DIRECTORY, DataDirectory, format_size
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology

STAGES = frozenset({"database", "backup", "standby"})  # stages that change a database server
SPARE_BYTES = 256 << 20  # free space that the server needs in addition to a copy of the data


@dataclass(frozen=True)
class InitialData:
    """A database that starts with data that already exists on one of its nodes.

    Attributes:
        node: The node that has the data.
        text: A sentence for the user that says what happens to the data.
        action: What happens to the node's database server, for example "restart mariadb", or "" for nothing.
    """

    database: str
    node: str
    text: str
    action: str = ""


def check_databases(
    topology: Topology, reports: Mapping[str, Mapping[str, Any]], unreachable: Sequence[str] = ()
) -> list[InitialData]:
    """Return the databases that start with existing data.

    Raises ClusterError if data would be lost or become unavailable.

    Args:
        reports: Each node's output of sent/existing/databases.py. Nodes that were removed from the topology can be
            included.
        unreachable: The removed nodes that did not respond.
    """
    data = {node: DataDirectory(**report) for node, report in reports.items()}
    refuse_unused_data(topology, data)
    for name, database in topology.databases.items():
        refuse_empty_start(topology, name, database, data, unreachable)
    candidates = (initial_data_of(name, database, data) for name, database in topology.databases.items())
    return [candidate for candidate in candidates if candidate]


def refuse_unused_data(topology: Topology, data: Mapping[str, DataDirectory]) -> None:
    """Raise ClusterError if stopping a node's existing database server would make its data unavailable."""
    members = {node for database in topology.databases.values() for node in database.nodes}
    fields = {
        node: field
        for node, field in stopped_servers(topology)
        if node not in members and node in data and data[node].is_foreign
    }
    if fields:
        stopped = list(fields)
        raise ClusterError(
            f"{join_names(stopped)} {'has' if len(stopped) == 1 else 'have'} databases that would become "
            "unavailable, because the existing database server is stopped on spare, standby and backup nodes",
            where=f"{join_names(list(dict.fromkeys(fields.values())))} in the topology",
            why="; ".join(f"{node}: {data[node].schema_summary}" for node in stopped),
            hint="nothing was changed. Use another node, or stop the server on this node and move its data aside: "
            f"{data[stopped[0]].move_aside_command}",
        )


def refuse_empty_start(
    topology: Topology,
    name: str,
    database: Database,
    data: Mapping[str, DataDirectory],
    unreachable: Sequence[str],
) -> None:
    """Raise ClusterError if a database would start empty although its data may be on its former nodes."""
    if any(node not in data or data[node].joined or data[node].is_foreign for node in database.nodes):
        return
    others = [config for other, config in topology.databases.items() if other != name]
    elsewhere = {node for config in others for node in (*config.nodes, *config.spares, *config.standby)}
    groups = {data[node].group for config in others for node in config.nodes if node in data} - {""}
    former_nodes = [
        node
        for node, content in data.items()
        if content.joined and content.engine == database.engine
        if node not in elsewhere and content.group not in groups
    ]
    if not former_nodes and not unreachable:
        return
    reasons = [f"{node} has the data of one of this cluster's databases" for node in former_nodes]
    reasons += [f"{node} is not running, so its data could not be checked" for node in unreachable]
    hint = f"Add {unreachable[0]} back to the topology, so that the node is started" if unreachable else ""
    if former_nodes:
        hint = (
            f"Keep {former_nodes[0]} in the database's `nodes` until the new nodes have the data. "
            f"To start with an empty database instead, first run this on {join_names(former_nodes)}: "
            f"{data[former_nodes[0]].move_aside_command}"
        )
    raise ClusterError(
        f"database {name} would start empty, because none of its nodes has data",
        where=f"databases.{name}.nodes in the topology",
        why="; ".join(reasons),
        hint=f"nothing was changed. {hint}",
    )


def stopped_servers(topology: Topology) -> Iterator[tuple[str, str]]:
    """Yield each node on which `cluster` stops the distribution's database service.

    Each item is a pair: the node, and the topology field that lists the node.
    """
    for name, database in topology.databases.items():
        yield from ((node, f"databases.{name}.spares") for node in database.spares)
        yield from ((node, f"databases.{name}.standby") for node in database.standby)
    if topology.databases and topology.backup:
        yield from ((node, "backup.nodes") for node in topology.backup.nodes)


def initial_data_of(name: str, database: Database, data: Mapping[str, DataDirectory]) -> InitialData | None:
    """Return how a database starts with existing data, or None if its nodes have no such data."""
    where = f"databases.{name} in the topology"
    members = {node: data[node] for node in database.nodes if node in data}
    for node, content in members.items():
        refuse_unusable(where, node, content, database.engine)
    groups = {content.group for content in members.values() if content.joined and content.group}
    foreign = [node for node, content in members.items() if content.is_foreign and content.group not in groups]
    if foreign:
        refuse_different_data(where, members, foreign)
        refuse_running_group(where, members, foreign)
    refuse_full_disks(where, members)
    if not foreign:
        return None
    source = foreign[0]
    refuse_uncloneable_tables(where, source, members[source])
    action = f"restart {database.engine}" if members[source].running else ""
    return InitialData(name, source, describe_initial_data(name, source, members[source]), action)


def describe_initial_data(name: str, source: str, data: DataDirectory) -> str:
    """Return a sentence for the user that says what will happen to a node's data."""
    restart = ". The node's server will be restarted once" if data.running else ""
    return f"database {name} starts with the data of {source}: {data.schema_summary}{restart}"


def refuse_different_data(where: str, members: Mapping[str, DataDirectory], foreign: Sequence[str]) -> None:
    """Raise ClusterError if the nodes have different data.

    Nodes of one Galera group count as having the same data.
    """
    data_sets = {members[node].group or node for node in foreign}
    joined = [node for node, content in members.items() if content.joined]
    if len(data_sets) == 1 and not joined:
        return
    reasons = [f"{node}: {members[node].schema_summary}" for node in foreign]
    reasons += [f"{node}: the data of the running database" for node in joined]
    raise ClusterError(
        f"{join_names([*joined, *foreign])} have different data, but all nodes of a database need the same data",
        where=where,
        why="; ".join(reasons),
        hint="nothing was changed. Choose the node whose data the database should keep. If you need schemas from "
        "the other nodes, dump them and load them on the chosen node. Then run this on each other node: "
        f"{members[foreign[-1]].move_aside_command}",
    )


def refuse_running_group(where: str, members: Mapping[str, DataDirectory], foreign: Sequence[str]) -> None:
    """Raise ClusterError if several nodes run in a Galera group that `cluster` did not set up.

    Such a group cannot be taken over one node at a time. `cluster` enables TLS and changes the group's name, so
    the first reconfigured node would be unable to rejoin the nodes that still have the old configuration.
    """
    running = [node for node in foreign if members[node].running and not members[node].configured]
    if len(running) > 1:
        raise ClusterError(
            f"{join_names(running)} are a Galera group in use, which cannot be reconfigured one node at a time",
            where=where,
            why="`cluster` enables TLS, and a node with TLS cannot connect to nodes without TLS",
            hint="nothing was changed. To leave the group as it is, remove the database from the topology. To "
            "move the group's data, load a dump into a new database",
        )


def refuse_unusable(where: str, node: str, data: DataDirectory, engine: str) -> None:
    """Raise ClusterError if the database's server cannot use a node's existing data."""
    if data.joined:
        return
    if data.is_foreign and data.engine != engine:
        raise ClusterError(
            f"{node} has {data.engine} databases, but the database in the topology uses {engine}",
            where=where,
            why=data.schema_summary,
            hint=f"nothing was changed. Set `engine: {data.engine}`, or load a dump into a new database",
        )
    if data.directory != DIRECTORY:
        raise ClusterError(
            f"{node} keeps its databases in {data.directory}, but `cluster` expects them in {DIRECTORY}",
            where=where,
            why=data.schema_summary or "the server's configuration sets `datadir`",
            hint=f"nothing was changed. Stop the server, move the directory to {DIRECTORY}, and remove `datadir` "
            "from the server's configuration",
        )
    if data.problem:
        raise ClusterError(
            f"{node}: root cannot log in to the database server over its socket",
            where=where,
            why=data.problem,
            hint="nothing was changed. Let root log in without a password: "
            + (
                "ALTER USER root@localhost IDENTIFIED VIA unix_socket"
                if engine == "mariadb"
                else "ALTER USER root@localhost IDENTIFIED WITH auth_socket"
            ),
        )


def refuse_uncloneable_tables(where: str, source: str, data: DataDirectory) -> None:
    """Raise ClusterError for tables that MySQL cannot clone (see "Clone Plugin Limitations" in its manual)."""
    if data.engine == "mysql" and data.local:
        raise ClusterError(
            f"{source} has tables that do not use InnoDB, and MySQL would not copy their rows to other nodes",
            where=where,
            why=abbreviate_names(data.local),
            hint="nothing was changed. Convert each table with `ALTER TABLE ... ENGINE=InnoDB`",
        )


def refuse_full_disks(where: str, members: Mapping[str, DataDirectory]) -> None:
    """Raise ClusterError if an empty node has too little disk space for a copy of the data."""
    with_data = [node for node, content in members.items() if content.joined or content.is_foreign]
    if not with_data:
        return
    source = max(with_data, key=lambda node: members[node].bytes)
    needed = members[source].bytes + SPARE_BYTES
    full = [node for node, content in members.items() if node not in with_data and content.free < needed]
    if full:
        raise ClusterError(
            f"{join_names(full)} {'has' if len(full) == 1 else 'have'} no room for a copy of the data of {source}",
            where=where,
            why=f"the copy needs {format_size(needed)}; "
            + "; ".join(f"{node} has {format_size(members[node].free)} free" for node in full),
            hint="nothing was changed. Free at least "
            + join_names([f"{format_size(needed - members[node].free)} on {node}" for node in full])
            + f", in the file system of {DIRECTORY}",
        )


def abbreviate_names(names: Sequence[str]) -> str:
    """Return the first five names, and the number of the remaining ones."""
    return ", ".join(names[:5]) + (f" and {len(names) - 5} more" if len(names) > 5 else "")


def join_names(names: Sequence[str]) -> str:
    """Join names as in a sentence, for example "a, b and c"."""
    return " and ".join(filter(None, [", ".join(names[:-1]), names[-1]]))
