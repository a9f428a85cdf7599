"""Declare DRBD's role, disks, ports, secret, members and alerts."""

import hashlib
import secrets
from collections.abc import Iterator
from functools import partial
from itertools import permutations

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.alerts import Alert, urgent_seconds
from cluster_cli.contract.declarations import Listener, SecretDeclaration
from cluster_cli.contract.disks import DiskUse
from cluster_cli.contract.document import Document
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.members import Members, fixed_size_hint
from cluster_cli.contract.picture import Line, node_line
from cluster_cli.contract.precheck import NodeOutputs
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.contract.tunnels import Tunnel
from cluster_cli.services.pacemaker.drbd.resources import resources, users
from cluster_cli.services.pacemaker.drbd.status import PROGRAM, STATUS
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.names import short_names
from cluster_cli.topology.sources import node_sources
from cluster_node.drbd.state import FOLDER, PRIMARY, parse_events

SECRET = SecretDeclaration(
    "drbd_secret",
    "the secret with which the two nodes of a DRBD resource authenticate each other",
    partial(secrets.token_hex, 24),
    lambda topology: ["drbd_secret"] if resources(topology) else [],
    stages=("pacemaker",),
    why_not_rotatable="DRBD accepts only one secret, so the nodes could not reconnect during a change",
    leak_hint="it is of no use without the other node's address and, with IPsec, its certificate",
)
DATA_FOLDERS = {FOLDER: "the copies that were saved after a split brain"}
MEGABYTE = 10**6


def disk_id(topology: Topology, name: str) -> str:
    """Return the device UUID in DRBD's metadata, by which a disk is known as a copy of this resource."""
    return "c" + hashlib.sha256(f"{topology.name}/{name}".encode()).hexdigest()[:15]


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a node that has a copy."""
    topology, pacemaker = cluster.topology, cluster.topology.pacemaker
    own = {name: resource for name, resource in resources(topology).items() if node in resource.nodes}
    if not pacemaker or not own:
        return

    def identity(name: str) -> dict[str, str]:
        address = str(traffic_addresses(topology, "storage")[name])
        return {"name": name, "hostname": short_names(topology).get(name, name), "address": address}

    rows = [
        {
            "name": name,
            "minor": resource.minor,
            "port": resource.port,
            "disk": resource.disk_of(node),
            "disk_id": disk_id(topology, name),
            "filesystem": disk.type,
            "peer": {**identity(peer), "disk": resource.disk_of(peer)},
            "net_options": resource.options.net,
            "disk_options": resource.options.disk,
        }
        for name, resource in own.items()
        for disk in users(pacemaker, name).values()
        for peer in {*resource.nodes} - {node}
    ]
    yield Role(
        "drbd",
        {"drbd_node": identity(node), "drbd_resources": rows, "drbd_drained": topology.nodes[node].drained},
        ("drbd", *dict.fromkeys(f"drbd/{row['filesystem']}" for row in rows)),
        metrics=tuple(f"{FOLDER}/{name}.prom" for name in own),
        collectors=("drbd",),
        conflicts=("drbd",),  # this unit would start all resources at boot
    )


def corosync_vars(topology: Topology, node: str) -> dict[str, str]:
    """Return the variables with which a restart of Corosync waits for the node's copies."""
    has_copy = any(node in resource.nodes for resource in resources(topology).values())
    return {"corosync_catch_up": f"{PROGRAM} progress"} if has_copy else {}


def disks(topology: Topology) -> Iterator[DiskUse]:
    """Yield the disks of the copies. The role leaves those of a drained node alone."""
    for name, resource in resources(topology).items():
        for node in (node for node in resource.nodes if not topology.nodes[node].drained):
            yield DiskUse(node, resource.disk_of(node), f"DRBD resource {name}", ("drbd", disk_id(topology, name)))


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield the nodes that load the module."""
    return (KernelNeed("DRBD", resource.nodes, ("drbd",)) for resource in resources(topology).values())


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports, each open to the other node. The kernel listens only while it is not connected."""
    for name, resource in resources(topology).items():
        for node in resource.nodes:
            sources = node_sources(topology, tuple({*resource.nodes} - {node}), "storage")
            yield Listener(("pacemaker", "drbd", name, "minor"), node, resource.port, f"DRBD {name}", "", sources)


def tunnels(topology: Topology) -> Iterator[Tunnel]:
    """Yield the replication of each resource. Either node may connect to the other."""
    for resource in resources(topology).values():
        yield from (
            Tunnel(node, resource.port, other, "storage") for node, other in permutations(resource.nodes, 2)
        )


def is_ready(name: str, document: Document, node: str) -> bool:
    """Return whether a node has all data, and serves it or could do so."""
    return STATUS.of(document)[name]["copies"][node]["ready"]


def megabytes_left(name: str, document: Document) -> int:
    """Return how much a running resync still has to copy."""
    return -(-(STATUS.of(document)[name]["resync_bytes"] or 0) // MEGABYTE)


def members(topology: Topology) -> Iterator[Members]:
    """Yield the two nodes of each resource."""
    for name, resource in resources(topology).items():
        yield Members(
            "DRBD resource",
            name,
            resource.nodes,
            is_healthy=partial(is_ready, name),
            has_replicas=True,
            backlog=partial(megabytes_left, name),
            backlog_unit="megabyte",
            drained_by="pacemaker",
            removal_hint=fixed_size_hint(f"pacemaker.drbd.{name}.nodes"),
        )


def refuse_lost_primaries(topology: Topology, answers: NodeOutputs) -> None:
    """Raise ClusterError if a resource's primary has left its `nodes`. The others could lack its last writes."""
    for node, reply in answers.items():
        for name, state in parse_events(reply["drbd"]).items():
            resource = resources(topology).get(name)
            if resource and node not in resource.nodes and state["role"] == PRIMARY:
                raise ClusterError(
                    f"{node} is the primary of the DRBD resource {name}, but is no longer one of its nodes",
                    where=f"pacemaker.drbd.{name}.nodes",
                    why="the other nodes could lack its latest data; nothing was changed",
                    hint="put it back, run `cluster switchover`, and replace one node at a time",
                )


def up_to_date(minor: int, side: str) -> str:
    """Return the node exporter's metric that tells whether the "local" or the "remote" copy is up to date."""
    return f'node_drbd_disk_state_is_up_to_date{{device="drbd{minor}",node="{side}"}}'


def picture_lines(topology: Topology, name: str | None) -> Iterator[Line]:
    """Yield the line about the copies of a group's resource, if it has one."""
    if resource := resources(topology).get(name or ""):
        yield node_line("copies", up_to_date(resource.minor, "local"), resource.nodes, "up to date", "outdated")


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts. The handler writes the metric of a split brain, which the node exporter cannot see."""
    if not resources(topology):
        return
    yield Alert(
        "DrbdSplitBrain",
        "max by (resource) (cluster_drbd_split_brain) == 1",
        "critical",
        "both copies of the DRBD resource <resource> have changed, so nothing is replicated",
        0,
    )
    yield Alert(
        "DrbdNotReplicated",
        'node_drbd_disk_state_is_up_to_date{node="remote"} == 0 '
        'and on (instance, device) node_drbd_node_role_is_primary{node="local"} == 1',
        "warning",
        "only <instance> has the current data of /dev/<device>, so its group cannot fail over",
        urgent_seconds(monitoring),
    )
