"""Run a shell command on several nodes."""

from collections.abc import Sequence

from cluster_cli.base.outcome import Outcome
from cluster_cli.databases.live import NodeAccess

SECONDS = 6.0


def outcomes(live: NodeAccess, nodes: Sequence[str], command: str, seconds: float = SECONDS) -> dict[str, Outcome]:
    """Return the result of a shell command on each of these nodes."""
    answers = live.on_all(nodes, lambda node: live.run(node, command, seconds=seconds))
    return {node: Outcome(answer.rc, answer.out, answer.err) for node, answer in answers.items()}
