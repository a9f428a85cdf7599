"""Decide in which order nodes are changed, and describe the effects on clients. This module does no I/O."""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.document import Document
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology


def order_nodes(topology: Topology, document: Document, nodes: Sequence[str]) -> list[str]:
    """Return the nodes in the order in which they are changed.

    Nodes without data come first. The nodes of services with data follow, one service after the other. Load
    balancers with virtual IPs come last. Within each of these groups, a node that accepts writes or holds a
    virtual IP comes after the other nodes.
    """
    members = cluster_of(topology).members()
    with_data = [group for group in members if group.has_replicas]
    vip_nodes = {node for group in members if group.addresses for node in group.nodes}

    def sort_key(node: str) -> tuple[int, bool]:
        number = next((number for number, group in enumerate(with_data, 1) if node in group.nodes), 0)
        is_active = any(
            group.primary(document) == node or group.held_addresses(document, node) for group in members
        )
        return len(with_data) + 1 if node in vip_nodes else number, is_active

    return sorted(nodes, key=sort_key)


def client_effects(topology: Topology, document: Document, node: str) -> Iterator[str]:
    """Yield what clients notice while a node is changed. Yield nothing if other nodes take over seamlessly."""
    members = [group for group in cluster_of(topology).members() if node in group.nodes]
    single_node_services = list(
        dict.fromkeys(group.title for group in members if group.needed and len(group.nodes) == 1)
    )
    if single_node_services:
        verb, pronoun = ("is", "it") if len(single_node_services) == 1 else ("are", "them")
        yield f"{' and '.join(single_node_services)} {verb} interrupted: no other node runs {pronoun}"
    yield from (group.impact[node] for group in members if node in group.impact)
    for group in members:
        if len(group.nodes) > 1 and group.primary(document) == node:
            yield f"another node takes over the writes to {group.name}, and clients reconnect"
    for group in members:
        for address in group.held_addresses(document, node):
            yield f"{address} moves to another node, so long-lived connections are closed"
