"""Run a shell command on several nodes."""

from collections.abc import Sequence

from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.live import NodeAccess

TIMEOUT_SECONDS = 6.0


def collect_outcomes(
    live: NodeAccess, nodes: Sequence[str], command: str, seconds: float = TIMEOUT_SECONDS
) -> dict[str, Outcome]:
    """Run a shell command on these nodes in parallel, and return the results by node."""
    results = live.on_all(nodes, lambda node: live.run(node, command, seconds=seconds))
    return {node: Outcome(result.rc, result.out, result.err) for node, result in results.items()}
