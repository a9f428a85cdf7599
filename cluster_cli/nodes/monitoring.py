"""Query Prometheus and Alertmanager on the monitoring nodes, over SSH."""

from collections.abc import Mapping, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes.collect import collect_all
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.monitoring.questions import program_question

SECONDS, CONNECT_SECONDS = 20, 5


def query(
    workspace: Workspace, program: str, paths: Sequence[str], *, wanted: str, seconds: int = 5
) -> dict[str, Outcome]:
    """Send API requests to a program on each monitoring node, and return the answers by node.

    Raises ClusterError if monitoring is not configured (exit 2), or if no monitoring node answers (exit 4).

    Args:
        wanted: What is requested. It completes the error message "no monitoring node returned ...".
    """
    hosts = workspace.inventory.group(program)
    if not hosts:
        raise ClusterError(
            "monitoring is not configured",
            where=workspace.topology.name,
            hint="add the section `monitoring` to the topology, then: cluster up",
            code=Exit.USAGE,
        )
    work = [(host, {program: program_question(host, program, paths, seconds)}) for host in hosts]
    found = collect_all(work, timeout=SECONDS + seconds * len(paths), connect_seconds=CONNECT_SECONDS)
    answers = {node: outcomes[program] for node, outcomes in found.items()}
    if all(answer.rc for answer in answers.values()):
        node, answer = next(iter(answers.items()))
        raise ClusterError(
            f"no monitoring node returned {wanted}",
            where=node,
            why=reason(answer),
            hint="see: cluster status",
            code=Exit.UNREACHABLE,
        )
    return answers


def reasons_by_node(answers: Mapping[str, Outcome]) -> dict[str, dict[str, str]]:
    """Return why each node did not answer, as {node: {"why": reason}}. The reason is empty after an answer."""
    return {node: {"why": reason(answer)} for node, answer in answers.items()}


def reason(answer: Outcome) -> str:
    """Return why a node did not answer; empty if it did."""
    return (answer.stderr.strip().split("\n")[-1] or f"exit code {answer.rc}") if answer.rc else ""
