"""Decide whether a node can be stopped now, and whether it works again afterwards. No function does I/O."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.members import Members, answers, majority
from cluster_cli.operations.upgrade.losses import refuse_only_backups
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology

STATUS = "see: cluster status"


def refuse_needed(topology: Topology, document: Mapping[str, Any], node: str, *, replacing: bool) -> None:
    """Raise ClusterError if a service or its data would be lost without the node.

    `replacing` means that the node's data is deleted too. If it is false, interrupting a service that has only
    this node is allowed.
    """
    for group in cluster_of(topology).members():
        if node in group.nodes and (why := reason(group, document, node, replacing=replacing)):
            hint = (
                STATUS if len(group.nodes) > 1 else f"add another one first: cluster node add NAME --like {node}"
            )
            raise ClusterError(
                f"{node} cannot be {'replaced' if replacing else 'changed'} now", why=why, hint=hint
            )
    if replacing:
        refuse_only_backups(document, node)


def reason(group: Members, document: Mapping[str, Any], node: str, *, replacing: bool) -> str:
    """Return why a service needs the node now; empty if it does not."""
    if not group.needed:
        return ""
    others = group.working(document) - {node}
    missing = sorted({*group.nodes} - others - {node})
    if replacing and group.copies and not others:
        return f"no other node has all data of {group.title}"
    if group.to_copy(document):
        return f"the copies of {group.title} are not yet the same"
    if len(group.nodes) > 1 and not others:
        return f"no other node serves {group.title}: {' and '.join(missing)} must work first"
    if missing and len(others) < group.needed:
        what = "lose its majority" if group.needed == majority(group.nodes) else "have too few nodes"
        verb = "is" if len(missing) == 1 else "are"
        return f"{group.title} would {what}, because {' and '.join(missing)} {verb} down"
    return ""


def waiting_for(topology: Topology, document: Mapping[str, Any], node: str) -> Iterator[str]:
    """Yield what does not work yet on a changed node; nothing if all its services work."""
    if not answers(document, node):
        row = document["nodes"][node]
        stopped = [unit for unit, state in row["units"].items() if state != "active"]
        yield f"{', '.join(stopped)} must start" if row["reachable"] else "it does not answer"
    for group in cluster_of(topology).members():
        # skip load-balanced services, because the node is still drained
        if node in group.nodes and group.needed and not group.balanced:
            if not group.works(document, node):
                yield f"it does not serve {group.title} yet"
            elif group.to_copy(document):
                yield f"the copies of {group.title} are not yet the same"
