"""Query Prometheus and Alertmanager on the monitoring nodes through SSH."""

from collections.abc import Mapping, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes.collect import collect_all
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.monitoring.questions import api_command

BASE_TIMEOUT_SECONDS, CONNECT_SECONDS = 20, 5


def query(
    workspace: Workspace, program: str, paths: Sequence[str], *, description: str, seconds: int = 5
) -> dict[str, Outcome]:
    """Send API requests to Prometheus or Alertmanager on each monitoring node, and return the responses by node.

    Raises ClusterError if monitoring is not configured (exit 2), or if no monitoring node responds (exit 4).

    Args:
        description: A description of the requested data, for the error message "no monitoring node returned ...".
    """
    hosts = workspace.inventory.group(program)
    if not hosts:
        raise ClusterError(
            "monitoring is not configured",
            where=workspace.topology.name,
            hint="add a `monitoring` section to the topology, then: cluster up",
            code=Exit.USAGE,
        )
    work = [(host, {program: api_command(host, program, paths, seconds)}) for host in hosts]
    results = collect_all(
        work, timeout=BASE_TIMEOUT_SECONDS + seconds * len(paths), connect_seconds=CONNECT_SECONDS
    )
    responses = {node: outcomes[program] for node, outcomes in results.items()}
    if all(response.rc for response in responses.values()):
        node, response = next(iter(responses.items()))
        raise ClusterError(
            f"no monitoring node returned {description}",
            where=node,
            why=failure_reason(response),
            hint="see: cluster status",
            code=Exit.UNREACHABLE,
        )
    return responses


def reasons_by_node(responses: Mapping[str, Outcome]) -> dict[str, dict[str, str]]:
    """Return why each node did not respond, as {node: {"why": reason}}. The reason is "" if the node responded."""
    return {node: {"why": failure_reason(response)} for node, response in responses.items()}


def failure_reason(response: Outcome) -> str:
    """Return why a node did not respond, or "" if it responded."""
    return (response.stderr.strip().split("\n")[-1] or f"exit code {response.rc}") if response.rc else ""
