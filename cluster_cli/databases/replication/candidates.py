"""Find the lost primary, and the replica to promote in its place."""

from collections.abc import Mapping

from cluster_cli.base.haproxy import haproxy_servers
from cluster_cli.base.outcome import Outcome
from cluster_cli.databases.balancers import write_backend
from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import refused
from cluster_cli.databases.replication.nodes import NodeStates, evidence, most_followed, writers
from cluster_cli.services.database.replication_node import NodeState, nodes_without_delay
from cluster_node.mysql import positions


def lost_primary(live: Live, states: NodeStates) -> str:
    """Return the lost primary. Raises ClusterError if the primary is available or unknown."""
    writable, followed = writers(states), origin(states, most_followed(states))
    healthy = [node for node in writable if (state := states[node]) and state.clients and not state.stuck]
    if healthy or (writable and followed not in (None, *writable)):
        hint = "to move the writes: cluster switchover; to reconnect the other nodes: cluster up --only database"
        raise refused(
            f"{(healthy or writable)[0]} takes writes", "the primary is available:", hint, evidence(states)
        )
    primary = followed or next(iter(writable), None)
    if primary is None:
        why = f"no node of {live.name} follows another:"
        hint = "see: cluster status; to set up a primary: cluster up --only database"
        raise refused("the last primary is unknown", why, hint, evidence(states))
    return primary


def origin(states: NodeStates, node: str | None) -> str | None:
    """Return the node at which a node's replication chain begins. An interrupted failover can leave a chain."""
    seen = {node}
    while node and (state := states[node]) and state.follows in states and state.follows not in seen:
        seen.add(node := state.follows)
    return node


def comparable(states: NodeStates, old: str) -> dict[str, NodeState]:
    """Return the nodes that run, have data, and follow either nobody or `old`, directly or through a replica."""
    return {
        node: state
        for node, state in states.items()
        if node != old
        and state
        and state.running
        and not state.blank
        and (state.follows in (old, "") or origin(states, node) == old)
    }


def promotable(nodes: Mapping[str, NodeState]) -> dict[str, NodeState]:
    """Return those of the comparable nodes that can replace the old primary.

    A node that follows no node is an earlier primary that did not rejoin. It can have transactions that were lost
    when it was replaced, and MariaDB has reused their sequence numbers since. So such a node only qualifies if it
    has everything that the replicas received.
    """
    received = [state.latest_position for state in nodes.values() if state.follows]
    return {
        node: state
        for node, state in nodes.items()
        if state.follows or all(positions.contains(state.history, position) for position in received)
    }


def best_candidate(candidates: Mapping[str, NodeState], order: tuple[str, ...]) -> str:
    """Return the node that received the most changes; among equals, the one with the fewest changes to apply.

    A delayed node is chosen only if all are delayed. If a delayed node has received more, the chosen node fetches
    those changes from it later.
    """
    latest = positions.furthest(state.latest_position for state in candidates.values())
    nodes = [node for node in order if node in candidates]
    return min(
        nodes_without_delay(candidates, nodes) or nodes,
        key=lambda node: (positions.distance(latest, candidates[node].latest_position), candidates[node].waiting),
    )


def warnings_if_running(live: Live, states: NodeStates, old: str) -> list[str]:
    """Return a warning if the old primary is unreachable from here but other nodes still reach it."""
    if states[old] is not None:
        return []
    backend = write_backend(live)
    reaching = [
        balancer
        for balancer, text in live.ask_balancers("show stat").items()
        if haproxy_servers(Outcome(0, text, "")).get(backend, {}).get(old)
    ]
    reaching += [node for node, state in states.items() if state and state.follows == old and state.io == "Yes"]
    if not reaching:
        return []
    return [
        f"{old} is unreachable from here, but {', '.join(reaching)} still reach it: it is not stopped, "
        "cannot acknowledge writes without its replicas, and serves outdated reads"
    ]
