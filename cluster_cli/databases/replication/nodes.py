"""Read the state of the nodes of a database with a primary, and execute steps on them."""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.databases.live import Live
from cluster_cli.nodes.ssh import Answer
from cluster_cli.nodes.step_result import step_result
from cluster_cli.services.database.replication_node import NodeState, shown
from cluster_cli.services.database.replication_status import PROGRAM, QUESTION, reported_state

LOOK_SECONDS = 5
NodeStates = Mapping[str, NodeState | None]


def node_states(live: Live) -> dict[str, NodeState | None]:
    """Return the state of each node; None for an unreachable node."""
    answers = live.on_all(live.nodes, lambda node: live.run(node, QUESTION, seconds=LOOK_SECONDS))
    return {node: parse_state(answer) for node, answer in answers.items()}


def parse_state(answer: Answer) -> NodeState | None:
    """Return the state in a node's answer; None if the node was unreachable."""
    if not answer.reached:
        return None
    return reported_state(Outcome(answer.rc, answer.out, answer.err))


def writer_problem(found: Sequence[str]) -> str:
    """Return the problem if no node takes writes, or if several do."""
    return f"{' and '.join(found)} both take writes" if found else "no node takes writes"


def evidence(states: NodeStates) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    return tuple(shown(node, state) for node, state in states.items())


def writers(states: NodeStates) -> list[str]:
    """Return the nodes that take writes. With two sites, the primary of the passive site also counts."""
    return [node for node, state in states.items() if state and state.leads]


def fenced_primaries(states: NodeStates) -> list[str]:
    """Return the nodes that would take writes without the fence."""
    return [node for node, state in states.items() if state and state.is_fenced_primary]


def most_followed(states: NodeStates) -> str | None:
    """Return the node with the most replicas; None if no node has any."""
    followed = Counter(state.follows for state in states.values() if state and state.follows in states)
    return followed.most_common(1)[0][0] if followed else None


def step(live: Live, node: str, *words: str, seconds: float = 30.0) -> dict[str, Any]:
    """Execute one step on a node (cluster_node/replication/main.py), and return its result.

    Raises ClusterError: exit 1 with the node's reason if it refused and changed nothing, exit 4 if the result is
    unknown.
    """
    answer = live.run(node, f"{PROGRAM} {' '.join(words)}", seconds=seconds)
    what, hint = f"{node} could not {words[0].replace('_', ' ')}", f"see: cluster status; cluster logs -n {node}"
    return step_result(answer, what, f"database {live.name}", hint)
