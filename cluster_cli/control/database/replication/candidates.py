"""Find the lost primary, and the replica to promote in its place."""

from collections.abc import Mapping

from cluster_cli.base.haproxy import haproxy_servers
from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.balancers import write_backend
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.replication.nodes import NodeStates, describe_nodes, most_common_source, writers
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.replication_node import NodeState, acknowledging_replicas, nodes_without_delay
from cluster_node.mysql import positions


def find_lost_primary(live: LiveDatabase, states: NodeStates) -> str:
    """Return the lost primary. Raises ClusterError if a primary is available, or if none can be identified."""
    writable, source = writers(states), root_source(states, most_common_source(states))
    healthy = [
        node
        for node in writable
        if (state := states[node]) and acknowledging_replicas(states, node) and not state.is_stuck
    ]
    if healthy or (writable and source not in (None, *writable)):
        hint = "to move the writes: cluster switchover; to reconnect the other nodes: cluster up --only database"
        raise refusal_error(
            f"{(healthy or writable)[0]} accepts writes", "the primary is available:", hint, describe_nodes(states)
        )
    primary = source or next(iter(writable), None)
    if primary is None:
        reason = f"no node of {live.name} replicates from another node:"
        hint = "see: cluster status; to set up a primary: cluster up --only database"
        raise refusal_error("the last primary is unknown", reason, hint, describe_nodes(states))
    return primary


def root_source(states: NodeStates, node: str | None) -> str | None:
    """Follow the replication sources upwards from `node`, and return the node at the top of the chain.

    An interrupted failover can leave such a chain, in which a replica replicates from another replica.
    """
    seen = {node}
    while node and (state := states[node]) and state.follows in states and state.follows not in seen:
        seen.add(node := state.follows)
    return node


def comparable_nodes(states: NodeStates, old_primary: str) -> dict[str, NodeState]:
    """Return the nodes whose positions can be compared.

    Such a node is running and has data. It either has no replication source, or it replicates from the old
    primary, directly or through a replica.
    """
    return {
        node: state
        for node, state in states.items()
        if node != old_primary
        and state
        and state.running
        and not state.blank
        and (state.follows in (old_primary, "") or root_source(states, node) == old_primary)
    }


def promotable_nodes(nodes: Mapping[str, NodeState]) -> dict[str, NodeState]:
    """Return the comparable nodes that can replace the old primary.

    Every replica qualifies. A node without a replication source is a primary from an earlier time that never
    rejoined. It qualifies only if its history contains everything that the replicas received.

    Comparing sequence numbers would not be enough for such a node. It can have transactions that never reached
    the next primary, and MariaDB on the next primary has used the same sequence numbers for other writes.
    """
    received = [state.latest_position for state in nodes.values() if state.follows]
    return {
        node: state
        for node, state in nodes.items()
        if state.follows or all(positions.contains(state.history, position) for position in received)
    }


def best_candidate(candidates: Mapping[str, NodeState], order: tuple[str, ...]) -> str:
    """Return the node that received the most changes. In a tie, prefer the node with the fewest changes to apply.

    A delayed node is chosen only if all candidates are delayed. If a delayed node has received changes that the
    chosen node lacks, the chosen node later fetches those changes from the delayed node.
    """
    latest = positions.most_advanced(state.latest_position for state in candidates.values())
    nodes = [node for node in order if node in candidates]
    return min(
        nodes_without_delay(candidates, nodes) or nodes,
        key=lambda node: (
            positions.distance(latest, candidates[node].latest_position),
            candidates[node].unapplied_count,
        ),
    )


def warnings_if_running(live: LiveDatabase, states: NodeStates, old_primary: str) -> list[str]:
    """Return a warning if the old primary is unreachable from this machine, but other nodes still reach it."""
    if states[old_primary] is not None:
        return []
    backend = write_backend(live)
    reachable_from = [
        balancer
        for balancer, text in live.send_to_balancers("show stat").items()
        if haproxy_servers(Outcome(0, text, "")).get(backend, {}).get(old_primary)
    ]
    reachable_from += [
        node for node, state in states.items() if state and state.follows == old_primary and state.io == "Yes"
    ]
    if not reachable_from:
        return []
    return [
        f"{old_primary} is unreachable from here, but {', '.join(reachable_from)} still reach it. "
        "It will not be stopped: it cannot acknowledge writes without its replicas, "
        "but it will serve outdated reads"
    ]
