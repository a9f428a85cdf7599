"""Define the command `cluster verify`."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import (
    LazyChoice,
    cluster_argument,
    detail_option,
    node_option,
    output_option,
    plain_option,
    role_names,
)

if TYPE_CHECKING:
    from cluster_cli.base.events import Detail


@click.command(short_help="Test that every node is healthy, without changing anything.")
@cluster_argument
@node_option
@click.option(
    "--role",
    "roles",
    metavar="ROLE",
    multiple=True,
    type=LazyChoice(role_names),
    help="Test only this Ansible role, such as `haproxy`. Can be repeated.",
)
@click.option(
    "--junit",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Also write JUnit XML to this file.",
)
@plain_option
@detail_option
@output_option
@click.pass_context
def command(
    context: click.Context,
    cluster: Path,
    nodes: tuple[str, ...],
    roles: tuple[str, ...],
    junit: Path | None,
    detail: "Detail",
    output: str,
) -> None:
    """Test every node from a client's point of view, and change nothing.

    For each node, the command runs the tests of every Ansible role that the
    node has. The tests use the testinfra framework. The nodes are tested in
    parallel. The exit code is 5 if a test fails.
    """
    import shutil

    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.commands.show.run import show_summary
    from cluster_cli.operations.up import VERIFY, verify_run
    from cluster_cli.providers.lifecycle import is_down
    from cluster_cli.render.workspace import Workspace, short_path
    from cluster_cli.runs.outcome import Outcome, report_outcome
    from cluster_cli.runs.run import record_run

    workspace = Workspace.open(cluster)
    for name in nodes:
        workspace.host(name)
    for role in roles:
        role_nodes = [host.name for host in workspace.group(role)]
        if nodes and not set(role_nodes) & set(nodes):
            message = f"{' and '.join(nodes)} {'does' if len(nodes) == 1 else 'do'} not have the role {role}"
            raise ClusterError(
                message, hint=f"these nodes have the role: {', '.join(role_nodes)}", code=Exit.USAGE
            )
    if output != "json" and not junit and is_down(workspace):  # one error, instead of a failure for each check
        raise ClusterError(
            f"the {workspace.topology.traits.noun} {workspace.topology.name} is down",
            hint=f"start it: cluster up {short_path(workspace)}",
            code=Exit.VERIFY_FAILED,
        )
    arguments = {"nodes": nodes, "roles": roles}
    with record_run(workspace, "verify", [VERIFY], arguments=arguments, detail=detail) as run:
        outcome = Outcome(verified=verify_run(run, nodes, roles))
        run.code = outcome.code
    if junit:
        shutil.copyfile(run.folder.path / "junit.xml", junit)
    summary = report_outcome(workspace, run.folder, outcome)
    show_summary(summary, as_json=output == "json", detail=detail, show_checks=True)
    context.exit(int(outcome.code))
