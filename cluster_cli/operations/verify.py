"""Test the nodes of a cluster, and change nothing."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Detail, RunSummary
from cluster_cli.operations.up import VERIFY, verify_run
from cluster_cli.providers.lifecycle import is_down
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.outcome import Outcome, report_outcome
from cluster_cli.runs.run import record_run


@dataclass(frozen=True)
class Verification:
    """The request to test these nodes and roles; by default, all of them.

    Attributes:
        even_if_down: Whether to run the tests, so that each has a result, although no node is running.
    """

    nodes: Sequence[str] = ()
    roles: Sequence[str] = ()
    even_if_down: bool = False
    detail: Detail = None


def verify(cluster: Path, request: Verification) -> RunSummary:
    """Run the tests, and write a report."""
    workspace, nodes, roles = Workspace.open(cluster), request.nodes, request.roles
    for name in nodes:
        workspace.host(name)
    for role in roles:
        role_nodes = [host.name for host in workspace.group(role)]
        if nodes and not set(role_nodes) & set(nodes):
            message = f"{' and '.join(nodes)} {'does' if len(nodes) == 1 else 'do'} not have the role {role}"
            raise ClusterError(
                message, hint=f"these nodes have the role: {', '.join(role_nodes)}", code=Exit.USAGE
            )
    if not request.even_if_down and is_down(workspace):  # one error, instead of a failure for each check
        raise ClusterError(
            f"the {workspace.topology.traits.noun} {workspace.topology.name} is down",
            hint=f"start it: cluster up {short_path(workspace)}",
            code=Exit.VERIFY_FAILED,
        )
    arguments = {"nodes": nodes, "roles": roles}
    with record_run(workspace, "verify", [VERIFY], arguments=arguments, detail=request.detail) as run:
        outcome = Outcome(verified=verify_run(run, nodes, roles))
        run.code = outcome.code
    return report_outcome(workspace, run.folder, outcome)
