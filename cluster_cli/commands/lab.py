"""Define the command group `cluster lab`, which stops a lab and starts it again."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, detail_option, output_option, plain_option

if TYPE_CHECKING:
    from cluster_cli.base.events import Detail


@click.group(name="lab", short_help="Stop a lab and start it again, with its data.")
def command() -> None:
    """Stop and start a lab, which is a cluster of containers on this machine.

    \b
    cluster lab stop shop      shut all nodes down, and keep their data
    cluster lab start shop     start the nodes and their services again
    """


@command.command(short_help="Shut all nodes down, and keep their data.")
@cluster_argument
def stop(cluster: Path) -> None:
    """Shut down all nodes of a lab. Their disks and addresses are kept.

    Data that a service holds only in memory is lost, such as the keys of a
    cache without persistence.
    """
    from cluster_cli.commands.down import print_step
    from cluster_cli.operations.stopped_lab import stop_lab
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    stopped = stop_lab(workspace, print_step)
    click.echo(f"stopped: {', '.join(stopped)}" if stopped else "no node is running")
    click.echo(f"next: to start it again: cluster lab start {short_path(workspace)}", err=True)


@command.command(short_help="Start the nodes and their services again.")
@cluster_argument
@plain_option
@detail_option
@output_option
@click.pass_context
def start(context: click.Context, cluster: Path, detail: "Detail", output: str) -> None:
    """Start a stopped lab, and test every node.

    The command runs `cluster up`, which starts the nodes, and restarts each
    database from the node with the latest data. So it also applies changes
    that you have made to the topology. Unlike `cluster up`, it fails if the
    lab does not exist.
    """
    from cluster_cli.commands import up
    from cluster_cli.operations.stopped_lab import existing_lab
    from cluster_cli.render.workspace import Workspace

    existing_lab(Workspace.open(cluster))
    context.invoke(up.command, cluster=cluster, detail=detail, output=output)
