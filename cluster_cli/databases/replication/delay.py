"""Pause and resume the applying of changes on a delayed replica."""

from typing import Any

from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Applying
from cluster_cli.databases.plan import refuse_unknown, refused
from cluster_cli.databases.replication import nodes

SECONDS = 1800  # long, because the node checks all received changes before it resumes


def applying(live: Live, node: str) -> Applying:
    """Return whether a node applies changes. Raises ClusterError if its server does not run."""
    refuse_unknown(live, node)
    states = nodes.node_states(live)
    state, lines = states[node], nodes.evidence(states)
    if state is None or not state.running:
        raise refused(f"{node} does not answer", "its state is unknown:", f"see: cluster ssh {node}", lines)
    return Applying(lines, state.held, can_be_held=bool(state.delay))


def step(live: Live, node: str, word: str) -> dict[str, Any]:
    """Run `hold` or `release` on the node."""
    return nodes.step(live, node, word, seconds=SECONDS)
