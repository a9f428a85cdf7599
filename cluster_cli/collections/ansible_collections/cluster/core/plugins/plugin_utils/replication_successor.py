"""Choose the replica that takes over if the primary has to restart."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from cluster_cli.services.database.replication_node import NodeState, nodes_without_delay
from cluster_node.mysql import positions

MAX_LAG = 1000  # maximum number of transactions by which the chosen replica is allowed to lag behind


@dataclass(frozen=True)
class Successor:
    """The result of choosing a new primary.

    Attributes:
        old: The current primary.
        new: The replica that takes over; empty if no node can.
        why: The reason that no node can take over.
    """

    old: str = ""
    new: str = ""
    why: str = ""


def choose_successor(states: Mapping[str, NodeState], members: Sequence[str]) -> Successor:
    """Return the replica that takes over if the primary has to restart. All replicas must be healthy.

    A node that this run adds is the last choice, because the load balancers do not send writes to it yet.
    """
    writers = [name for name in members if name in states and states[name].acts_as_primary]
    if len(writers) != 1:
        return Successor(why="several nodes accept writes" if writers else "no node accepts writes")
    old = writers[0]
    others = [name for name in members if name != old]
    if unhealthy := [name for name in others if name not in states or not is_healthy_replica(states[name], old)]:
        return Successor(old, why=f"replication from {old} does not work on {', '.join(unhealthy)}")
    lag = {
        name: positions.distance(states[old].position, states[name].position)
        for name in nodes_without_delay(states, others)
    }
    if not lag:
        return Successor(old, why=f"{', '.join(others)} replicates with a delay")
    new = min(lag, key=lambda name: (not states[name].has_health_check, lag[name], members.index(name)))
    if lag[new] > MAX_LAG:
        return Successor(old, why=f"{new} still has to apply {lag[new]} transactions")
    return Successor(old, new)


def is_healthy_replica(node: NodeState, primary: str) -> bool:
    """Return whether a node is a healthy replica of this primary."""
    return node.follows == primary and node.replicates
