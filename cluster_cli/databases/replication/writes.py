"""Block and allow writes on the primary of a database in mode replication."""

from collections.abc import Sequence

from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import WriteState
from cluster_cli.databases.plan import refused
from cluster_cli.databases.replication.nodes import (
    NodeStates,
    evidence,
    fenced_primaries,
    most_followed,
    node_states,
    step,
    writers,
)
from cluster_cli.services.database.replication_node import TWO_WRITERS_HINT
from cluster_node.mysql import positions


def check_block(live: Live) -> WriteState:
    """Return the state of all nodes, and which of them did not answer."""
    states = node_states(live)
    return WriteState(evidence(states), [node for node, state in states.items() if state is None])


def block(live: Live, _nodes: Sequence[str]) -> None:
    """Make each node that accepts writes read-only. The current state decides which ones, not `_nodes`."""
    live.on_all(writers(node_states(live)), lambda node: step(live, node, "close"))


def check_allow(live: Live) -> WriteState:
    """Return the node that can take writes: one that already does, or else the one with the most replicas.

    Raises ClusterError if any node did not answer, or has changes that the chosen node lacks.
    """
    states = node_states(live)
    primary = next(iter(writers(states)), None) or most_followed(states)
    state = states.get(primary or "")
    if primary is None or state is None or not state.follows_nobody or possibly_ahead(states, state.history):
        what = "no node is known to have all writes"
        why = "all nodes must answer, and none may have changes that the primary lacks:"
        hint = "run cluster up --only database, or cluster failover; then run this again"
        if len(fenced_primaries(states)) > 1:
            hint = f"two nodes took writes; first: {TWO_WRITERS_HINT}"
        raise refused(what, why, hint, evidence(states))
    return WriteState(evidence(states), node=primary)


def possibly_ahead(states: NodeStates, history: str) -> list[str]:
    """Return the nodes that did not answer, or have received changes that are not in this history."""
    return [
        node
        for node, state in states.items()
        if state is None or not positions.contains(history, state.latest_position)
    ]


def allow(live: Live, node: str) -> None:
    """Let a node take writes as the primary."""
    step(live, node, "promote")
