"""The order in which nodes are changed, and what clients notice. No function does I/O."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology


def in_order(topology: Topology, document: Mapping[str, Any], nodes: Sequence[str]) -> list[str]:
    """Return the nodes in the order in which they are changed.

    Nodes without data come first. The nodes of services with data follow, one service after the other. Load
    balancers with virtual IPs come last. Within each group, a node that accepts writes or holds a virtual IP is
    the last one.
    """
    members = cluster_of(topology).members()
    with_data = [group for group in members if group.copies]
    entrances = {node for group in members if group.addresses for node in group.nodes}

    def place(node: str) -> tuple[int, bool]:
        number = next((number for number, group in enumerate(with_data, 1) if node in group.nodes), 0)
        is_active = any(group.primary(document) == node or group.held(document, node) for group in members)
        return len(with_data) + 1 if node in entrances else number, is_active

    return sorted(nodes, key=place)


def effects(topology: Topology, document: Mapping[str, Any], node: str) -> Iterator[str]:
    """Yield what clients notice while a node is changed. Yield nothing if other nodes take over seamlessly."""
    members = [group for group in cluster_of(topology).members() if node in group.nodes]
    alone = list(dict.fromkeys(group.title for group in members if group.needed and len(group.nodes) == 1))
    if alone:
        verb = "is" if len(alone) == 1 else "are"
        yield f"{' and '.join(alone)} {verb} interrupted: no other node has {'it' if verb == 'is' else 'them'}"
    yield from (group.noticed[node] for group in members if node in group.noticed)
    for group in members:
        if len(group.nodes) > 1 and group.primary(document) == node:
            yield f"another node takes over the writes to {group.name}, and clients reconnect"
    for group in members:
        for address in group.held(document, node):
            yield f"{address} moves to another node, which ends long-lived connections"
