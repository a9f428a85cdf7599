"""Define the command `cluster plan`."""

import json
from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import (
    StageChoice,
    cluster_argument,
    detail_option,
    full_option,
    node_option,
    output_option,
    plain_option,
    stage_names,
)

if TYPE_CHECKING:
    from cluster_cli.base.events import Detail


@click.command(short_help="Show what `up` would change, without changing anything.")
@cluster_argument
@node_option
@click.option(
    "--only",
    multiple=True,
    metavar="STAGE",
    type=StageChoice(stage_names),
    help="Plan only this stage. Stages are the steps of `cluster up`, such as `database`. Each entry under "
    "`playbooks` in the topology is a stage, too. Can be repeated.",
)
@click.option("--diff", is_flag=True, help="Show the whole diff of every change on every node.")
@full_option
@plain_option
@detail_option
@output_option
@click.pass_context
def command(
    context: click.Context,
    cluster: Path,
    nodes: tuple[str, ...],
    only: tuple[str, ...],
    diff: bool,
    full: bool,
    detail: "Detail",
    output: str,
) -> None:
    """Show what `up` would change, without changing anything.

    The summary lists what would be created, changed, restarted and stopped,
    and on which nodes. After the summary, the command prints the diffs of the
    configuration. It omits the programs of `cluster`, new files if there are
    many, and the end of a long diff. On a terminal, it omits all diffs if
    they do not fit on the screen. Use --diff to see everything.

    If an edit would drop or hide data, or end running work, the plan says so
    first.

    Existing machines might already run services that `cluster` did not set
    up. The plan lists the services that `up` would replace, stop, or block
    with the firewall. For each of these services, the plan says what you must
    add to the topology if you want to keep the service.

    The plan for a new node is incomplete. The node's packages are not
    installed yet, so the command cannot show how `up` would change the files
    that come with those packages.

    \b
    Exit codes:
      0   nothing would change
      1   a task failed
      2   the topology is invalid
      3   something would change
      4   a node is unreachable
      75  another run is active on this cluster
    """
    from dataclasses import asdict

    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.plan import show_plan
    from cluster_cli.commands.show.replaced import show_losses, show_replaced
    from cluster_cli.operations.plan import PlanRequest, make_plan
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    plan = make_plan(workspace, PlanRequest(nodes, only, full, detail))
    if output == "json":
        rows = [asdict(change) for change in plan.changes]
        replaced = [service.document() for service in plan.replaced]
        document = {"schema_version": 1, "code": int(plan.code), "changes": rows, "replaced": replaced}
        click.echo(json.dumps(document | {"losses": [asdict(loss) for loss in plan.losses]}, indent=1))
    else:
        show_losses(plan.losses)
        show_replaced(plan.replaced)
        complete = plan.code in (Exit.OK, Exit.CHANGES_PENDING)
        show_plan(plan.changes, short_path(workspace), diff=diff, detail=detail, complete=complete)
    context.exit(int(plan.code))
