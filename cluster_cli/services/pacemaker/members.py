"""Declare the members of the cluster and of each group, and the groups as targets of `cluster drill`."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillTarget, group_files_client, web_client
from cluster_cli.contract.members import Members, is_node_healthy, majority
from cluster_cli.services.pacemaker.fence_devices import sbd_seconds
from cluster_cli.services.pacemaker.status import STATUS
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_node.pacemaker.state import MEMBER_STATES

REMOVAL_HINT = "a quorum needs three members, or two and a `quorum_device`; add one first"


def is_voting(document: Document, node: str) -> bool:
    """Return whether a member or the quorum device takes part in the quorum."""
    row = STATUS.of(document)
    if node in row["nodes"]:
        return row["nodes"][node] in MEMBER_STATES
    return is_node_healthy(document, node) and bool(row["quorum_device"])


def can_run(name: str, document: Document, node: str) -> bool:
    """Return whether a member can take a group."""
    row = STATUS.of(document)
    parts = row["resources"].get(name, {}).get("members", ())
    is_barred = any(
        item["barred"] and item["node"] == node and item["resource"] in parts for item in row["failures"]
    )
    return row["nodes"].get(node) == "online" and not is_barred


def voters(pacemaker: Pacemaker) -> Members:
    """Return the nodes that make up the quorum. A vanishing member would be fenced, so it leaves first."""
    nodes = pacemaker.voters
    return Members(
        "Pacemaker", "cluster", nodes, majority(nodes), is_voting, removal_hint=REMOVAL_HINT, leaves_first=True
    )


def group_members(pacemaker: Pacemaker, name: str) -> Members:
    """Return the nodes that can run a group."""
    return Members(
        "group",
        name,
        pacemaker.nodes_of(pacemaker.groups[name]),
        is_healthy=partial(can_run, name),
        state=("resource_groups", name),
        drained_by="pacemaker",
    )


def members(topology: Topology) -> Iterator[Members]:
    """Yield the quorum, the nodes of each group, and the members, any of which can be put on standby."""
    if pacemaker := topology.pacemaker:
        yield voters(pacemaker)
        yield from (group_members(pacemaker, name) for name in pacemaker.moving_groups)
        yield Members("Pacemaker", "cluster", pacemaker.nodes, 1, partial(can_run, ""), drained_by="pacemaker")


def takeover_seconds(pacemaker: Pacemaker) -> int:
    """Return how long the members wait for the token, for consensus, and for a watchdog to reset the node."""
    sbd = pacemaker.fencing.sbd
    return 2 * pacemaker.token // SECOND + (2 * sbd_seconds(sbd) if sbd else 0)


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a target for each group. One client connects to its address, and one writes to its file system."""
    if not (pacemaker := topology.pacemaker):
        return
    for name, group in pacemaker.moving_groups.items():
        nodes, clients = group_members(pacemaker, name), []
        if group.address and group.ports:
            clients.append(web_client(f"group {name}", "tcp", str(group.address), group.ports[0]))
        if group.filesystem:
            clients.append(group_files_client(name, group.filesystem.directory, nodes.nodes))
        # No unit and no port is declared: after a fault, the drill would start that unit behind Pacemaker's back.
        yield DrillTarget(
            f"pacemaker/{name}",
            (nodes, voters(pacemaker)),
            unit="",
            port=0,
            clients=tuple(clients),
            needs_no_client=not clients,
            control="pacemaker.drill",
            needs_force="" if len(nodes.nodes) > 1 else "only one node may run the group",
            takeover_seconds=takeover_seconds(pacemaker),
        )
