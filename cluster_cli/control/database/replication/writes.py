"""Block and allow writes on the primary of a database in the mode `replication`."""

from collections.abc import Sequence

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import WriteState
from cluster_cli.control.database.replication.nodes import (
    NodeStates,
    describe_nodes,
    fenced_primaries,
    most_common_source,
    node_states,
    run_step,
    writers,
)
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.replication_node import TWO_WRITERS_HINT
from cluster_node.mysql import positions


def check_block(live: LiveDatabase) -> WriteState:
    """Return the state of all nodes, and the nodes that did not respond."""
    states = node_states(live)
    return WriteState(describe_nodes(states), [node for node, state in states.items() if state is None])


def block(live: LiveDatabase, _nodes: Sequence[str]) -> None:
    """Find the nodes that currently accept writes, and make them read-only. `_nodes` is ignored."""
    live.on_all(writers(node_states(live)), lambda node: run_step(live, node, "close"))


def check_allow(live: LiveDatabase) -> WriteState:
    """Return the node to make writable: a node that already accepts writes, or else the node with most replicas.

    Raises ClusterError if any node did not respond, or has changes that the chosen node lacks.
    """
    states = node_states(live)
    primary = next(iter(writers(states)), None) or most_common_source(states)
    state = states.get(primary or "")
    if primary is None or state is None or not state.follows_nobody or nodes_possibly_ahead(states, state.history):
        message = "no node is known to have all writes"
        reason = "all nodes must answer, and none may have changes that the primary lacks:"
        hint = "run `cluster up --only database` or `cluster failover`, then repeat this command"
        if len(fenced_primaries(states)) > 1:
            hint = f"two nodes accepted writes; first run: {TWO_WRITERS_HINT}"
        raise refusal_error(message, reason, hint, describe_nodes(states))
    return WriteState(describe_nodes(states), node=primary)


def nodes_possibly_ahead(states: NodeStates, history: str) -> list[str]:
    """Return the nodes that did not respond, or have received changes that are not in this history."""
    return [
        node
        for node, state in states.items()
        if state is None or not positions.contains(history, state.latest_position)
    ]


def allow(live: LiveDatabase, node: str) -> None:
    """Let a node accept writes as the primary."""
    run_step(live, node, "promote")
