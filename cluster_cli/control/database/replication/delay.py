"""Make a delayed replica stop or resume applying changes."""

from typing import Any

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import ApplierState
from cluster_cli.control.database.replication import nodes
from cluster_cli.control.plan import refusal_error, refuse_unknown_nodes

TIMEOUT_SECONDS = 1800  # long, because the node checks all received changes before it resumes applying them


def applier_state(live: LiveDatabase, node: str) -> ApplierState:
    """Return whether a node is applying changes. Raises ClusterError if its server is not running."""
    refuse_unknown_nodes(live, node)
    states = nodes.node_states(live)
    state, lines = states[node], nodes.describe_nodes(states)
    if state is None or not state.running:
        raise refusal_error(f"{node} does not answer", "its state is unknown:", f"see: cluster ssh {node}", lines)
    return ApplierState(lines, state.held, can_be_held=bool(state.delay))


def run_step(live: LiveDatabase, node: str, action: str) -> dict[str, Any]:
    """Run `hold` or `release` on the node."""
    return nodes.run_step(live, node, action, seconds=TIMEOUT_SECONDS)
