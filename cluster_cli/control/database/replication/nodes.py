"""Read the state of the database nodes in the mode `replication`, and run steps on them."""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.plan import refusal_error
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.nodes.step_result import parse_step_result
from cluster_cli.services.database.replication_node import NodeState, describe_state
from cluster_cli.services.database.replication_status import PROGRAM, STATE_COMMAND, reported_state

QUERY_SECONDS = 5
NodeStates = Mapping[str, NodeState | None]


def node_states(live: LiveDatabase) -> dict[str, NodeState | None]:
    """Return the state of each node. The state of an unreachable node is None."""
    results = live.on_all(live.nodes, lambda node: live.run(node, STATE_COMMAND, seconds=QUERY_SECONDS))
    return {node: parse_state(result) for node, result in results.items()}


def parse_state(result: CommandResult) -> NodeState | None:
    """Return the state that a node reported, or None if the node was unreachable."""
    if not result.reached:
        return None
    return reported_state(Outcome(result.rc, result.out, result.err))


def refuse_if_none_answered(states: NodeStates) -> None:
    """Raise ClusterError if no node has answered. The database may well be healthy then."""
    if not any(states.values()):
        reason = f"none of {', '.join(states)} answered within {QUERY_SECONDS} s"
        hint = "check this machine's network and load, then repeat the command; see: cluster status"
        raise refusal_error("the state of the database is unknown", reason, hint)


def writer_problem(writer_names: Sequence[str]) -> str:
    """Return the error message for a database in which no node, or more than one node, accepts writes."""
    return f"{' and '.join(writer_names)} both accept writes" if writer_names else "no node accepts writes"


def describe_nodes(states: NodeStates) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    return tuple(describe_state(node, state) for node, state in states.items())


def writers(states: NodeStates) -> list[str]:
    """Return the nodes that accept writes. With two sites, the primary of the passive site also counts."""
    return [node for node, state in states.items() if state and state.acts_as_primary]


def fenced_primaries(states: NodeStates) -> list[str]:
    """Return the nodes that would accept writes if `cluster db fence` had not made the database read-only."""
    return [node for node, state in states.items() if state and state.is_fenced_primary]


def most_common_source(states: NodeStates) -> str | None:
    """Return the node with the most replicas, or None if no node has a replica."""
    replica_counts = Counter(state.follows for state in states.values() if state and state.follows in states)
    return replica_counts.most_common(1)[0][0] if replica_counts else None


def run_step(live: LiveDatabase, node: str, *args: str, seconds: float = 30.0) -> dict[str, Any]:
    """Execute one step on a node (cluster_node/replication/main.py), and return its result.

    If the node refuses the step and changes nothing, raise ClusterError with the node's reason (exit 1). If the
    result is unknown, raise ClusterError with exit code 4.
    """
    result = live.run(node, f"{PROGRAM} {' '.join(args)}", seconds=seconds)
    message, hint = f"{node} could not {args[0].replace('_', ' ')}", f"see: cluster status; cluster logs -n {node}"
    return parse_step_result(result, message, f"database {live.name}", hint)
