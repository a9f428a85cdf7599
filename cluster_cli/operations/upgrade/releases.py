"""Describe a Debian release upgrade: the new versions, the data at risk, and the point of no return.

This module does no I/O.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.contract.document import Document
from cluster_cli.platforms import PLATFORMS
from cluster_cli.render.cluster import cluster_of
from cluster_cli.services.backup.status import STATUS as BACKUPS
from cluster_cli.topology.model import Topology

# The software of each role whose version the plan shows, as in `Platform.versions`.
SOFTWARE = {
    "galera": "MariaDB",
    "replication": "MariaDB",
    "haproxy": "HAProxy",
    "keepalived": "keepalived",
    "nginx": "nginx",
    "prometheus": "Prometheus",
}


def is_newer(release: str, other: str) -> bool:
    """Return whether a release has newer software than another one.

    The releases of different distributions are compared by their MariaDB. A rolling release is the newest.
    """
    if PLATFORMS[release].os_id == PLATFORMS[other].os_id:
        return [*PLATFORMS].index(release) > [*PLATFORMS].index(other)
    first, second = (PLATFORMS[name].versions.get("MariaDB", "inf").split(".") for name in (release, other))
    return [*map(float, first)] > [*map(float, second)]


def version_changes(old: str, new: str, roles: Sequence[str]) -> Iterator[str]:
    """Yield the old and new versions of the system and of the software that these roles install."""
    before, after = PLATFORMS[old], PLATFORMS[new]
    yield f"{before.title} -> {after.title}" if old != new else after.title
    for name in dict.fromkeys(SOFTWARE.get(role, "") for role in roles if old != new):
        if name in before.versions and name in after.versions:
            yield f"{name} {before.versions[name]} -> {after.versions[name]}"


def describe_data_at_risk(topology: Topology, document: Document, node: str) -> str:
    """Describe the data that would be lost if a lab node were re-created. Return "" if nothing would be lost.

    A node's backups always count as lost, even if there is a second backup node. The upgrade would re-create that
    second node too, before the first node has made new backups.
    """
    if any(node in runs for runs in BACKUPS.of(document).values()):
        return "its backups"
    groups = (group for group in cluster_of(topology).members() if group.has_replicas and group.nodes == (node,))
    return next((f"the data of {group.title}" for group in groups), "")


def closed_group(topology: Topology, node: str, release: str) -> str:
    """Return the title of a group that a node of this release could not join again with another one, or ""."""
    groups = (group for group in cluster_of(topology).members() if group.closed_release == release)
    return next((group.title for group in groups if node in group.nodes), "")


@dataclass(frozen=True)
class OneWayService:
    """A service whose software of the old release cannot get data from the software of the new release.

    Attributes:
        title: The name of the service in messages.
        primary: The node from which all others copy their data, if that is always the same node.
    """

    title: str
    software: str
    nodes: Sequence[str]
    primary: str | None
    caution: str


@dataclass(frozen=True)
class PointOfNoReturn:
    """The nodes of a service that cannot get their old release again, in the order of their upgrade."""

    service: OneWayService
    nodes: Sequence[str]
    is_last: bool  # whether the first of them is the service's last node with the old release


def one_way_services(topology: Topology, document: Document) -> Iterator[OneWayService]:
    """Yield the services that cannot go back."""
    for group in cluster_of(topology).members():
        if data_format := group.data_format:
            primary = group.primary(document) if data_format.from_primary else None
            yield OneWayService(group.title, data_format.software, group.nodes, primary, data_format.caution)


def points_of_no_return(
    topology: Topology, document: Document, order: Sequence[str], old_nodes: Collection[str]
) -> Iterator[PointOfNoReturn]:
    """Yield the point of no return of each service that has one in this upgrade.

    Args:
        order: The nodes to upgrade, in their order.
        old_nodes: All nodes that have the old release.
    """
    for service in one_way_services(topology, document):
        changing = [node for node in order if node in service.nodes]
        old = {*service.nodes} & {*old_nodes}
        sources = {service.primary} if service.primary else {*service.nodes}
        for index, node in enumerate(changing):
            old.discard(node)
            if node == service.primary:  # it first hands its writes to any other node
                sources = {*service.nodes} - {node}
            if not old or (service.primary and not sources <= old):
                yield PointOfNoReturn(service, changing[index:], is_last=not old)
                break


def describe_point_of_no_return(topology: Topology, points: Sequence[PointOfNoReturn]) -> str:
    """Return a text that says from which point the upgrade cannot be undone."""
    if not topology.traits.builds_images:
        return "the first node; to roll a machine back, you need its own backup or snapshot"
    if not points:
        return "none; each node can be rolled back to its old release"
    texts = [
        f"{point.nodes[0]}, {'the last' if point.is_last else 'a'} node of {point.service.title} "
        f"with the old {point.service.software}"
        for point in points
    ]
    backup = " Make a backup first with `cluster backup run`." if topology.backup else ""
    cautions = "".join(dict.fromkeys(f" {point.service.caution}" for point in points if point.service.caution))
    text = f"the upgrade of {', and of '.join(texts)}, which cannot read newer data.{backup}{cautions}"
    return text.removesuffix(".")


def downgrade_obstacle(topology: Topology, document: Document, node: str, newer_nodes: Collection[str]) -> str:
    """Return why a node could not get its data if it had an older release than `newer_nodes`; else ""."""
    for service in one_way_services(topology, document):
        sources = ({service.primary} - {node, None}) or {*service.nodes} - {node}
        if node in service.nodes and sources and sources <= {*newer_nodes}:
            return f"the old {service.software} cannot read the data of {service.title} on the other nodes"
    return ""
