"""Tell each node whom to ask before it takes its turn (see turns.py and cluster_node/base/turns.py)."""

from collections.abc import Mapping, Sequence
from itertools import islice
from typing import Any

from cluster_cli.contract.connection import ssh_settings
from cluster_cli.contract.members import Members, no_backlog
from cluster_cli.contract.service import Cluster, Role, Services
from cluster_cli.contract.turns import LARGE_GROUP_SIZE, slot_numbers, slots
from cluster_cli.contract.units import units
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology

SAMPLE = 16  # how many members of a pool a node asks


def turn_vars(cluster: Cluster, node: str, roles: Sequence[Role]) -> dict[str, Any]:
    """Return a node's night, the groups that it asks, and the units by which the other nodes judge it."""
    topology = cluster.topology
    slot, slot_of = slots(topology, cluster.services)[node], slot_numbers(topology, cluster.services)
    asked = (group_vars(group, node, slot_of) for group in groups_of(topology, cluster.services).get(node, ()))
    return {
        "node": node,
        "user": ssh_settings(topology, topology.nodes[node]).user or DEFAULT_USER,
        "window": topology.hardening.updates.start,
        "night": slot.night,
        "nights": slot.nights,
        "groups": list({(*row["peers"], row["may_be_down"]): row for row in asked if row["peers"]}.values()),
        "units": list(units(roles)),
    }


def group_vars(group: Members, node: str, slot_of: Mapping[str, int]) -> dict[str, Any]:
    """Return the members that a node asks, and how many of them may be down.

    Members with the node's own slot are left out, because the group tolerates the loss of a whole slot.
    """
    position = group.nodes.index(node)
    following = (*group.nodes[position:], *group.nodes[:position])
    others = (name for name in following if slot_of.get(name, slot_of[node]) != slot_of[node])
    peers = list(islice(others, SAMPLE if is_pool(group) else None))
    return {"title": group.title, "peers": peers, "may_be_down": len(peers) // 4 if is_pool(group) else 0}


def is_pool(group: Members) -> bool:
    """Return whether a group is large, and has neither data nor a quorum. A few of its nodes are often down."""
    has_data = group.has_replicas or group.backlog is not no_backlog
    return len(group.nodes) >= LARGE_GROUP_SIZE and group.needed <= 1 and not has_data


@cached_per_topology
def groups_of(topology: Topology, services: Services) -> dict[str, list[Members]]:
    """Return the groups of each node."""
    by_node: dict[str, list[Members]] = {}
    for group in Cluster(topology, services).members():
        for node in group.nodes:
            by_node.setdefault(node, []).append(group)
    return by_node
