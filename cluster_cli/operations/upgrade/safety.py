"""Decide whether a node can be stopped now, and whether it is healthy afterwards. This module does no I/O."""

from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.document import Document
from cluster_cli.contract.members import Members, is_node_healthy, majority
from cluster_cli.operations.upgrade.losses import refuse_only_backups
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology

STATUS_HINT = "see: cluster status"


def refuse_needed_node(topology: Topology, document: Document, node: str, *, replacing: bool) -> None:
    """Raise ClusterError if a service or its data would be lost without the node.

    `replacing` means that the node's data will be deleted too. If `replacing` is false, a service that runs only
    on this node causes no error, although that service will be interrupted.
    """
    for group in cluster_of(topology).members():
        if node in group.nodes and (explanation := reason_needed(group, document, node, replacing=replacing)):
            hint = STATUS_HINT if len(group.nodes) > 1 else add_node_hint(topology, node)
            raise ClusterError(
                f"{node} cannot be {'replaced' if replacing else 'changed'} now", why=explanation, hint=hint
            )
    if replacing:
        refuse_only_backups(document, node)


def add_node_hint(topology: Topology, node: str) -> str:
    """Return the hint to add a node with the same services. An existing machine needs its address."""
    address = "" if topology.traits.assigns_addresses else " --address ADDRESS"
    return f"add another node first: cluster node add NAME --like {node}{address}"


def reason_needed(group: Members, document: Document, node: str, *, replacing: bool) -> str:
    """Return why a service needs the node now; empty if it does not."""
    if not group.needed:
        return ""
    others = group.healthy_nodes(document) - {node}
    missing = sorted({*group.nodes} - others - {node})
    if replacing and group.has_replicas and not others:
        return f"no other node has all data of {group.title}"
    if group.backlog(document):
        return f"the replicas of {group.title} are not yet in sync"
    if len(group.nodes) > 1 and not others:
        return f"no other node serves {group.title}: {' and '.join(missing)} must be healthy first"
    if missing and len(others) < group.needed:
        consequence = "lose its majority" if group.needed == majority(group.nodes) else "have too few nodes"
        verb = "is" if len(missing) == 1 else "are"
        return f"{group.title} would {consequence}, because {' and '.join(missing)} {verb} down"
    return ""


def unhealthy_reasons(topology: Topology, document: Document, node: str) -> Iterator[str]:
    """Yield the reasons why a changed node is not healthy yet. Yield nothing if all its services are healthy."""
    if not is_node_healthy(document, node):
        row = document["nodes"][node]
        stopped = [unit for unit, state in row["units"].items() if state != "active"]
        yield f"{', '.join(stopped)} must be running" if row["reachable"] else "it does not answer"
    for group in cluster_of(topology).members():
        # skip load-balanced services: the node is still drained, so it cannot be serving them yet
        stops = group.drained_by and not group.runs_when_drained
        is_drained = group.balanced or (stops and document["nodes"][node]["drained"])
        has_check = group.needed or group.is_healthy is not is_node_healthy
        if node in group.nodes and has_check and not is_drained:
            if not group.is_healthy(document, node):
                yield f"it does not serve {group.title} yet"
            elif group.backlog(document):
                yield f"the replicas of {group.title} are not yet in sync"


def catching_up_units(topology: Topology, document: Document, node: str) -> list[str]:
    """Return the units on a node that may be loading or receiving the data of a service that is not ready."""
    groups = (group for group in cluster_of(topology).members() if node in group.nodes and group.copying_units)
    behind = (group for group in groups if not group.is_healthy(document, node) or group.backlog(document))
    return [unit for group in behind for unit in group.copying_units]
