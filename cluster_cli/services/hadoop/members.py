"""Declare the groups of nodes of Hadoop, and their drills."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.members import Members, fixed_size_hint, majority
from cluster_cli.services.hadoop.network import NAME, PORTS, TITLES, trusted_nodes, unit
from cluster_cli.services.hadoop.status import MANAGERS, STATUS, WELL, active_nodes
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.model import Topology

TAKEOVER_SECONDS = 20  # the longest of the timeouts in properties.py after which a server counts as lost

IMPACT = {
    "namenode": "if its NameNode is active, clients of HDFS wait until the other one has taken over",
    "nodemanager": "its tasks of YARN start again on other nodes",
}


def is_well(server: str, document: Document, node: str) -> bool:
    """Return whether a server works. A NameNode or ResourceManager also needs one of the pair to be active."""
    row = STATUS.of(document)
    has_active = server not in MANAGERS.values() or bool(active_nodes(row, server))
    return has_active and row["servers"][server][node] in WELL and document["nodes"][node]["reachable"]


def blocks_lacking_copies(document: Document) -> int:
    """Return how many blocks still have to be copied."""
    hdfs = STATUS.of(document)["hdfs"]
    return hdfs["blocks_lacking_copies"] if hdfs else 0


def groups(hadoop: Hadoop) -> dict[str, Members]:
    """Return the nodes of each kind of server that the topology has."""

    def group(server: str) -> partial[Members]:
        nodes = hadoop.servers[server]
        impact = dict.fromkeys(nodes, IMPACT[server]) if server in IMPACT else {}
        return partial(
            Members, f"{TITLES[server]}s of", NAME, nodes, is_healthy=partial(is_well, server), impact=impact
        )

    found = {
        "namenode": group("namenode")(has_replicas=True, removal_hint=fixed_size_hint("hadoop.namenodes")),
        "journalnode": group("journalnode")(
            needed=majority(hadoop.journalnodes), removal_hint=fixed_size_hint("hadoop.journalnodes")
        ),
        "datanode": group("datanode")(
            needed=len(hadoop.datanodes) - hadoop.replication + 1,  # then each block has a copy
            backlog=blocks_lacking_copies,
            backlog_unit="block",
            drained_by=NAME,
            runs_when_drained=True,
            leaves_first=True,
        ),
        "resourcemanager": group("resourcemanager")(removal_hint=fixed_size_hint("hadoop.yarn.resourcemanagers")),
        "nodemanager": group("nodemanager")(drained_by=NAME),
    }
    return {server: members for server, members in found.items() if members.nodes}


def members(topology: Topology) -> tuple[Members, ...]:
    """Return the groups of nodes."""
    return tuple(groups(topology.hadoop).values()) if topology.hadoop else ()


def active_node(server: str, document: Document) -> str | None:
    """Return the active NameNode or ResourceManager."""
    return next(iter(active_nodes(STATUS.of(document), server)), None)


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the servers of HDFS, under a client that writes and syncs, and the ResourceManagers."""
    if not (hadoop := topology.hadoop):
        return
    nodes = tuple(dict.fromkeys((*hadoop.clients, *trusted_nodes(topology, hadoop))))
    writer = DrillClient("hdfs files", "hadoop.drill", nodes=nodes, writes=True, lasting=True, start_seconds=120)
    asker = DrillClient("yarn scheduler", "hadoop.drill_yarn", nodes=nodes)
    for server, group in groups(hadoop).items():
        if server != "nodemanager":
            yield DrillTarget(
                f"{NAME}/{server}s",
                (group,),
                unit(server),
                PORTS[server][0],
                clients=(asker if server == "resourcemanager" else writer,),
                leader=partial(active_node, server) if server in MANAGERS.values() else None,
                needs_force="" if group.tolerated_failures else "each block has only one copy",
                takeover_seconds=TAKEOVER_SECONDS,
            )
