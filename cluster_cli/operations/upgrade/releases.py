"""The versions in a new Debian release, and the lab nodes that cannot be upgraded. No function does I/O."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology

NUMBERS = {"bookworm": "Debian 12", "trixie": "Debian 13", "sid": "Debian unstable"}
ORDER = tuple(NUMBERS)
# For each role, the name of its software and the versions in Debian 12 and in Debian 13.
VERSIONS = {
    "galera": ("MariaDB", "10.11", "11.8"),
    "replication": ("MariaDB", "10.11", "11.8"),
    "haproxy": ("HAProxy", "2.6", "3.0"),
    "keepalived": ("keepalived", "2.2", "2.3"),
    "nginx": ("nginx", "1.22", "1.26"),
    "prometheus": ("Prometheus", "2.42", "2.53"),
}


def versions(old: str, new: str, roles: Sequence[str]) -> Iterator[str]:
    """Yield the old and the new version of the system, and of the services of a node."""
    yield f"{NUMBERS[old]} -> {NUMBERS[new]}" if old != new else NUMBERS[new]
    if (old, new) == ("bookworm", "trixie"):
        found = (VERSIONS[role] for role in roles if role in VERSIONS)
        yield from dict.fromkeys(f"{name} {before} -> {after}" for name, before, after in found)


def only_copy(topology: Topology, document: Mapping[str, Any], node: str) -> str:
    """Return the data that would be lost when a lab node is re-created, or "" if other nodes have all of it.

    Backups always count as lost, even with two backup nodes: the second one would be re-created before the first
    one has made new backups.
    """
    if any(node in runs for runs in document["backups"].values()):
        return "its backups"
    groups = (group for group in cluster_of(topology).members() if group.copies and group.nodes == (node,))
    return next((f"the data of {group.title}" for group in groups), "")


def no_return(topology: Topology, order: Sequence[str], old: Collection[str]) -> str:
    """Return a text that says from which point the upgrade cannot be undone.

    Args:
        order: The nodes to upgrade, in their order.
        old: All nodes that have the old release.
    """
    if not topology.is_lab:
        return "the first node; a machine can only be rolled back from its own backup or snapshot"
    points = []
    for name, database in topology.databases.items():
        changing = [node for node in order if node in database.nodes]
        if database.engine == "mariadb" and changing and not set(database.nodes) & set(old) - set(order):
            points.append(f"{changing[-1]}, the last node of database {name} with the old MariaDB")
    if not points:
        return "none; each node can get its old release again"
    backup = " Make a backup first: cluster backup run." if topology.backup else ""
    return (
        f"the change of {', and of '.join(points)}, which cannot read newer data."
        f"{backup} Do not change schemas or database users until the upgrade has ended"
    )
