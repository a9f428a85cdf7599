"""Declare the groups of nodes of Ceph, and their drills."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from cluster_cli.contract.client_settings import balancer_values
from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.members import Members, majority
from cluster_cli.services.ceph.secrets import ACCESS_KEY, NAME, SECRET_KEY
from cluster_cli.services.ceph.status import STATUS
from cluster_cli.topology.ceph import Ceph
from cluster_cli.topology.ceph_nodes import cephfs_shares, daemons, failure_domain, osd_sites, servers
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_node.ceph.tools import CHECK_ACCOUNT, GATEWAY_PORT, MONITOR_PORT, unit


def stores_data(document: Document, node: str) -> bool:
    """Return whether all OSDs of a node are up."""
    row = STATUS.of(document)
    is_up = all(osd["up"] for osd in row["osds"] if osd["node"] == node)
    return bool(row["health"]) and is_up and document["nodes"][node]["reachable"]


def groups_to_recover(document: Document) -> int:
    """Return how many placement groups are copying data."""
    return STATUS.of(document)["placement_groups"].get("moving", 0)


def groups(topology: Topology, ceph: Ceph) -> dict[str, Members]:
    """Return the nodes of each kind of daemon that the topology has."""
    nodes, sites = daemons(topology), Counter(osd_sites(topology).values())
    may_fail = max(sites.values(), default=1) if failure_domain(topology) == "site" else 1
    found = {
        "mon": Members(
            "monitors of",
            NAME,
            ceph.monitors,
            majority(ceph.monitors),
            lambda document, node: STATUS.of(document)["monitors"][node],
            drained_by=NAME,
            leave_in_turn=("ceph", "monitors"),
        ),
        "osd": Members(
            "disks of",
            NAME,
            ceph.osds,
            len(ceph.osds) - may_fail,
            stores_data,
            backlog=groups_to_recover,
            backlog_unit="placement group",
            drained_by=NAME,
            evacuated_by=NAME,
        ),
        "mgr": Members("managers of", NAME, nodes["mgr"]),
        "mds": Members("metadata servers of", NAME, nodes["mds"], drained_by=NAME),
        "rgw": Members(
            "gateways of",
            NAME,
            nodes["rgw"],
            is_healthy=lambda document, node: STATUS.of(document)["gateways"][node],
            balanced=True,
        ),
    }
    return {daemon: group for daemon, group in found.items() if group.nodes}


def members(topology: Topology) -> tuple[Members, ...]:
    """Return the groups of nodes."""
    return tuple(groups(topology, topology.ceph).values()) if topology.ceph else ()


def file_client(name: str, path: str, nodes: tuple[str, ...]) -> DrillClient:
    """Return a client that writes and syncs files. They are read back through the last node's mount."""
    settings = {"mount": path, "folder": f".cluster-drill-{name.split()[-1]}", "bricks": {}}
    return DrillClient(
        name, "share_mounts.drill", settings, nodes=nodes, writes=True, copies=nodes[-1:], lasting=True
    )


def drill_clients(topology: Topology, ceph: Ceph) -> Iterator[DrillClient]:
    """Yield a writer for each share, for each image that a node without daemons mounts, and for the gateway."""
    for name, share in cephfs_shares(topology).items():
        yield from [file_client(f"share {name}", share.mount.path, share.mount.nodes)] if share.mount else []
    for name, image in ceph.images.items():
        if image.mount and image.mount.node not in servers(topology):
            yield file_client(f"image {name}", image.mount.path, (image.mount.node,))
    if ceph.s3:
        settings = {"host": balancer_values(topology, ceph.s3.through)["host"], "port": ceph.s3.port}
        keys = {"access_key": f"{ACCESS_KEY}.{CHECK_ACCOUNT}", "secret_key": f"{SECRET_KEY}.{CHECK_ACCOUNT}"}
        yield DrillClient(
            "s3 objects", "ceph.drill", settings, keys, writes=True, lasting=True, balancer=ceph.s3.through
        )


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the daemons. A node with several kinds is lost only in the drills of the first of them."""
    if not (ceph := topology.ceph):
        return
    found, clients = groups(topology, ceph), tuple(drill_clients(topology, ceph))
    leaders = {"mon": "leader", "osd": "leader", "mds": "metadata_server"}
    covered: set[str] = set()
    for daemon, title in {"osd": "disks", "mon": "monitors", "mds": "metadata", "rgw": "gateways"}.items():
        if not (group := found.get(daemon)):
            continue

        def leader(document: Document, daemon: str = daemon, group: Members = group) -> str | None:
            node = STATUS.of(document).get(leaders.get(daemon, ""))
            return str(node) if node in group.nodes else None

        yield DrillTarget(
            f"ceph/{title}",
            (replace(group, needed=len(group.nodes) - 1) if daemon == "osd" else group,),
            "" if daemon == "osd" else unit(daemon),
            {"mon": MONITOR_PORT, "rgw": GATEWAY_PORT}.get(daemon, 0),
            clients,
            needs_no_client=not clients,
            leader=leader,
            control="ceph" if daemon == "osd" else "",
            needs_force="" if len(group.nodes) > 1 else "it has one node",
            takeover_seconds=2 * ceph.failure_timeout // SECOND,  # the monitors may first have to elect a leader
            only_process=covered >= {*group.nodes},
        )
        covered |= {*group.nodes}
