"""Describe a Debian release upgrade: the new versions, the data at risk, and the point of no return.

This module does no I/O.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology

RELEASE_NAMES = {"bookworm": "Debian 12", "trixie": "Debian 13", "sid": "Debian unstable"}
RELEASE_ORDER = tuple(RELEASE_NAMES)
# For each role, the name of its software and the versions in Debian 12 and in Debian 13.
VERSIONS = {
    "galera": ("MariaDB", "10.11", "11.8"),
    "replication": ("MariaDB", "10.11", "11.8"),
    "haproxy": ("HAProxy", "2.6", "3.0"),
    "keepalived": ("keepalived", "2.2", "2.3"),
    "nginx": ("nginx", "1.22", "1.26"),
    "prometheus": ("Prometheus", "2.42", "2.53"),
}


def version_changes(old: str, new: str, roles: Sequence[str]) -> Iterator[str]:
    """Yield the old and new versions of Debian and of the software that these roles install."""
    yield f"{RELEASE_NAMES[old]} -> {RELEASE_NAMES[new]}" if old != new else RELEASE_NAMES[new]
    if (old, new) == ("bookworm", "trixie"):
        software = (VERSIONS[role] for role in roles if role in VERSIONS)
        yield from dict.fromkeys(f"{name} {before} -> {after}" for name, before, after in software)


def describe_data_at_risk(topology: Topology, document: Mapping[str, Any], node: str) -> str:
    """Describe the data that would be lost if a lab node were re-created. Return "" if nothing would be lost.

    A node's backups always count as lost, even if there is a second backup node. The upgrade would re-create that
    second node too, before the first node has made new backups.
    """
    if any(node in runs for runs in document["backups"].values()):
        return "its backups"
    groups = (group for group in cluster_of(topology).members() if group.has_replicas and group.nodes == (node,))
    return next((f"the data of {group.title}" for group in groups), "")


def describe_point_of_no_return(topology: Topology, order: Sequence[str], old_nodes: Collection[str]) -> str:
    """Return a text that says from which point the upgrade cannot be undone.

    Args:
        order: The nodes to upgrade, in their order.
        old_nodes: All nodes that have the old release.
    """
    if not topology.is_lab:
        return "the first node; to roll a machine back, you need its own backup or snapshot"
    points = []
    for name, database in topology.databases.items():
        changing = [node for node in order if node in database.nodes]
        if database.engine == "mariadb" and changing and not set(database.nodes) & set(old_nodes) - set(order):
            points.append(f"{changing[-1]}, the last node of database {name} with the old MariaDB")
    if not points:
        return "none; each node can be rolled back to its old release"
    backup = " Make a backup first with `cluster backup run`." if topology.backup else ""
    return (
        f"the upgrade of {', and of '.join(points)}, which cannot read newer data."
        f"{backup} Do not change schemas or database users until the upgrade is complete"
    )
