"""Define the command `cluster status`."""

import json
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_argument, output_option


@click.command(short_help="Show the state of nodes, services and databases.")
@cluster_argument
@click.option("-w", "--watch", is_flag=True, help="Refresh until Ctrl-C, and show what changed.")
@click.option(
    "--every",
    metavar="SECONDS",
    type=click.FloatRange(0.5, 3600),
    default=2.0,
    show_default=True,
    help="Refresh interval in seconds.",
)
@output_option
@click.pass_context
def command(context: click.Context, cluster: Path, watch: bool, every: float, output: str) -> None:
    """Show which node holds each virtual IP, and the state of servers, databases, services and clocks.

    The state comes from the running services, not from the topology. The exit code is 1 if there is a problem.

    \b
    cluster status shop                     show the state once
    cluster status shop --watch             refresh the screen, with recent changes
    cluster status shop --watch >> a.log    without a terminal: one line for each change
    cluster status shop --watch -o json     one line of JSON for each refresh
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.console import show
    from cluster_cli.commands.show.status import status_screen
    from cluster_cli.commands.show.watch import watch as watch_status
    from cluster_cli.contract.document import Document
    from cluster_cli.nodes.lock.current_run import active_local_run, describe_run
    from cluster_cli.operations.drills.last import last_drills
    from cluster_cli.operations.removed_nodes import removed_nodes
    from cluster_cli.operations.status.gather import gather
    from cluster_cli.providers.lifecycle import is_down
    from cluster_cli.render.workspace import Workspace, short_path
    from cluster_cli.services.monitoring.service import LAST_RUNS

    workspace = Workspace.open(cluster)
    removed = removed_nodes(workspace)
    cluster_flag = "" if short_path(workspace) == "." else f" -C {short_path(workspace)}"

    def read_status() -> Document:
        document = gather(workspace.topology, workspace.inventory)
        document["at_work"] = document["at_work"] or active_local_run(workspace.paths.lock)
        document["removed_nodes"] = removed
        document["drills"] = last_drills(workspace.paths.state, LAST_RUNS.of(document))
        document["next"] = [f"{command}{cluster_flag}" for command in document["next"]]
        return document

    if watch:
        watch_status(read_status, every, as_json=output == "json")
        return
    if output != "json" and not active_local_run(workspace.paths.lock) and is_down(workspace):
        click.echo(f"the {workspace.topology.traits.noun} {workspace.topology.name} is down")
        click.echo(
            f"next: start the {workspace.topology.traits.noun}: cluster up {short_path(workspace)}", err=True
        )
        context.exit(int(Exit.FAILED))
    document = read_status()
    any_reachable = any(row["reachable"] for row in document["nodes"].values())
    if output == "json":
        click.echo(json.dumps(document, indent=1))
    else:
        if document["at_work"]:
            click.echo(describe_run(document["at_work"]))
        if any_reachable or not document["at_work"]:
            show(status_screen(document))
    context.exit(int(Exit.OK if document["healthy"] else Exit.FAILED))
