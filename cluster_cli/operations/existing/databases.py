"""Decide what happens to databases that the cluster did not create."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.existing.data_directory import DIRECTORY, Data, megabytes
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology

STAGES = frozenset({"database", "backup", "standby"})  # stages that change a database server
SPARE_BYTES = 256 << 20  # free space that the server needs in addition to a copy


@dataclass(frozen=True)
class Begin:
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
    topology: Topology, answers: Mapping[str, Mapping[str, Any]], unread: Sequence[str] = ()
) -> list[Begin]:
    """Return the databases that start with existing data.

    Raises ClusterError if data would be lost or become unavailable.

    Args:
        answers: The output of on_node/databases.py by node. It can include nodes that were removed from the
            topology.
        unread: The removed nodes that did not answer.
    """
    data = {node: Data(**answer) for node, answer in answers.items()}
    refuse_unused(topology, data)
    for name, database in topology.databases.items():
        refuse_empty(topology, name, database, data, unread)
    begins = (begin(name, database, data) for name, database in topology.databases.items())
    return [each for each in begins if each]


def refuse_unused(topology: Topology, data: Mapping[str, Data]) -> None:
    """Raise ClusterError if a node's server would be stopped, but no database in the topology uses its data."""
    members = {node for database in topology.databases.values() for node in database.nodes}
    fields = {
        node: field
        for node, field in stopped_servers(topology)
        if node not in members and node in data and data[node].foreign
    }
    if fields:
        stopped = list(fields)
        raise ClusterError(
            f"{phrase(stopped)} {'has' if len(stopped) == 1 else 'have'} databases that would be out of service: "
            "spares, standby and backup nodes run no database server of their own",
            where=f"{phrase(list(dict.fromkeys(fields.values())))} in the topology",
            why="; ".join(f"{node}: {data[node].described}" for node in stopped),
            hint="nothing was changed. Use another node, or stop the server there and keep its data: "
            f"{data[stopped[0]].aside}",
        )


def refuse_empty(
    topology: Topology, name: str, database: Database, data: Mapping[str, Data], unread: Sequence[str]
) -> None:
    """Raise ClusterError if a database would start empty, and its data may be on nodes that it no longer uses."""
    if any(node not in data or data[node].joined or data[node].foreign for node in database.nodes):
        return
    others = [each for other, each in topology.databases.items() if other != name]
    elsewhere = {node for each in others for node in (*each.nodes, *each.spares, *each.standby)}
    groups = {data[node].group for each in others for node in each.nodes if node in data} - {""}
    left = [
        node
        for node, content in data.items()
        if content.joined and content.engine == database.engine
        if node not in elsewhere and content.group not in groups
    ]
    if not left and not unread:
        return
    why = [f"{node} has the data of a database of this cluster" for node in left]
    why += [f"{node} does not run, so its data is unknown" for node in unread]
    hint = f"Add {unread[0]} to the topology again, so that it starts" if unread else ""
    if left:
        hint = f"Keep {left[0]} in `nodes` of the database until the new nodes have the data. To begin with an "
        hint += f"empty database instead, first run this on {phrase(left)}: {data[left[0]].aside}"
    raise ClusterError(
        f"database {name} would start empty, because none of its nodes has data",
        where=f"databases.{name}.nodes in the topology",
        why="; ".join(why),
        hint=f"nothing was changed. {hint}",
    )


def stopped_servers(topology: Topology) -> Iterator[tuple[str, str]]:
    """Yield the nodes on which the distribution's database server is stopped, with the field that names them."""
    for name, database in topology.databases.items():
        yield from ((node, f"databases.{name}.spares") for node in database.spares)
        yield from ((node, f"databases.{name}.standby") for node in database.standby)
    if topology.databases and topology.backup:
        yield from ((node, "backup.nodes") for node in topology.backup.nodes)


def begin(name: str, database: Database, data: Mapping[str, Data]) -> Begin | None:
    """Return how a database starts with existing data, or None if its nodes have no such data."""
    where = f"databases.{name} in the topology"
    members = {node: data[node] for node in database.nodes if node in data}
    for node, content in members.items():
        refuse_unusable(where, node, content, database.engine)
    groups = {content.group for content in members.values() if content.joined and content.group}
    foreign = [node for node, content in members.items() if content.foreign and content.group not in groups]
    if foreign:
        refuse_several(where, members, foreign)
        refuse_running_group(where, members, foreign)
    refuse_full(where, members)
    if not foreign:
        return None
    source = foreign[0]
    refuse_not_copied(where, source, members[source])
    action = f"restart {database.engine}" if members[source].running else ""
    return Begin(name, source, text(name, source, members[source], database.mode), action)


def text(name: str, source: str, data: Data, mode: str) -> str:
    """Return what happens to the data of a node, as a sentence."""
    restart = ", and its server is restarted once" if data.running else ""
    local = ""
    if mode == "galera" and data.local:
        local = ". Galera copies these tables now, and does not replicate later writes to them: "
        local += f"{shortened(data.local)}; convert them with ALTER TABLE ... ENGINE=InnoDB"
    return f"database {name} starts with the data of {source}: {data.described}{restart}{local}"


def refuse_several(where: str, members: Mapping[str, Data], foreign: Sequence[str]) -> None:
    """Raise ClusterError if the nodes have different data.

    Nodes of one Galera group count as having equal data.
    """
    sets = {members[node].group or node for node in foreign}
    joined = [node for node, content in members.items() if content.joined]
    if len(sets) == 1 and not joined:
        return
    why = [f"{node}: {members[node].described}" for node in foreign]
    why += [f"{node}: the data of the running database" for node in joined]
    raise ClusterError(
        f"{phrase([*joined, *foreign])} have different databases, but the nodes of a database need the same data",
        where=where,
        why="; ".join(why),
        hint="nothing was changed. Choose the node whose data the database should keep. If you need schemas of "
        f"the others, load a dump of them there. Then, on each other node: {members[foreign[-1]].aside}",
    )


def refuse_running_group(where: str, members: Mapping[str, Data], foreign: Sequence[str]) -> None:
    """Raise ClusterError if several nodes run in a Galera group that `cluster` did not set up.

    `cluster` configures TLS and another group name, so a reconfigured node could not rejoin the remaining nodes.
    """
    running = [node for node in foreign if members[node].running and not members[node].configured]
    if len(running) > 1:
        raise ClusterError(
            f"{phrase(running)} are a Galera group in use, which cannot be reconfigured one node at a time",
            where=where,
            why="nodes with and without TLS do not reach each other",
            hint="nothing was changed. Remove the database from the topology, and the group stays as it is. To "
            "move its data, load a dump into a new database",
        )


def refuse_unusable(where: str, node: str, data: Data, engine: str) -> None:
    """Raise ClusterError for data that the database's server cannot use."""
    if data.joined:
        return
    if data.foreign and data.engine != engine:
        raise ClusterError(
            f"{node} has databases of {data.engine}, but the topology's database uses {engine}",
            where=where,
            why=data.described,
            hint=f"nothing was changed. Set `engine: {data.engine}`, or load a dump into a new database",
        )
    if data.directory != DIRECTORY:
        raise ClusterError(
            f"{node} keeps its databases in {data.directory}, and the cluster expects them in {DIRECTORY}",
            where=where,
            why=data.described or "`datadir` in the configuration of its server",
            hint=f"nothing was changed. Stop the server, move the directory to {DIRECTORY}, and remove `datadir` "
            "from its configuration",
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


def refuse_not_copied(where: str, source: str, data: Data) -> None:
    """Raise ClusterError for tables that are not copied to other nodes (MySQL, "Clone Plugin Limitations")."""
    if data.engine == "mysql" and data.local:
        raise ClusterError(
            f"{source} has tables that are not in InnoDB, and MySQL copies no rows of those to other nodes",
            where=where,
            why=shortened(data.local),
            hint="nothing was changed. Convert each of them with ALTER TABLE ... ENGINE=InnoDB",
        )


def refuse_full(where: str, members: Mapping[str, Data]) -> None:
    """Raise ClusterError if an empty node has too little disk space for a copy of the data."""
    with_data = [node for node, content in members.items() if content.joined or content.foreign]
    if not with_data:
        return
    source = max(with_data, key=lambda node: members[node].bytes)
    need = members[source].bytes + SPARE_BYTES
    full = [node for node, content in members.items() if node not in with_data and content.free < need]
    if full:
        raise ClusterError(
            f"{phrase(full)} {'has' if len(full) == 1 else 'have'} no room for a copy of the data of {source}",
            where=where,
            why=f"the copy needs {megabytes(need)}; "
            + "; ".join(f"{node} has {megabytes(members[node].free)} free" for node in full),
            hint="nothing was changed. Free at least "
            + phrase([f"{megabytes(need - members[node].free)} on {node}" for node in full])
            + f", in the file system of {DIRECTORY}",
        )


def shortened(names: Sequence[str]) -> str:
    """Return the first five names, and the number of the remaining ones."""
    return ", ".join(names[:5]) + (f" and {len(names) - 5} more" if len(names) > 5 else "")


def phrase(names: Sequence[str]) -> str:
    """Join names as in a sentence, for example "a, b and c"."""
    return " and ".join(filter(None, [", ".join(names[:-1]), names[-1]]))
