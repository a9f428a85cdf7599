"""Decide whether the nodes of a coordination service start a new cluster. These are pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple


class NodeState(NamedTuple):
    """The state of a node.

    Attributes:
        holds: Whether the node's disk has the data of an etcd or ZooKeeper member.
        votes: Whether the node is a working member of a cluster that has a majority.
        cluster: Whether the node can reach a cluster that has a majority.
        former: Whether that cluster has members that are no longer in the topology.
        earlier: Whether the node has the data from before the service was removed from the topology.
    """

    holds: bool = False
    votes: bool = False
    cluster: bool = False
    former: bool = False
    earlier: bool = False


class UnknownStateError(Exception):
    """Raised if the service's data might be on a node that did not respond."""


def returning_nodes(states: Mapping[str, NodeState], members: Sequence[str]) -> list[str]:
    """Return the nodes that put back the data of a service that was removed. They must lead to a majority."""
    with_data = [name for name, state in states.items() if state.earlier or state.holds]
    if any(state.cluster for state in states.values()) or 2 * len(with_data) <= len(members):
        return []
    return [name for name in with_data if not states[name].holds]


def is_new(states: Mapping[str, NodeState], members: Sequence[str]) -> bool:
    """Return whether all nodes are empty, so that they start a new cluster.

    `states` contains the nodes that responded. Raises UnknownStateError if none of them has data and another node
    did not respond.
    """
    if any(state.cluster or state.holds for state in states.values()):
        return False
    if unreachable := [name for name in members if name not in states]:
        raise UnknownStateError(
            f"no node in this run has data, and {', '.join(unreachable)} may have it. Nothing was started. "
            "Make all nodes reachable, then run `cluster up --full`."
        )
    return True
