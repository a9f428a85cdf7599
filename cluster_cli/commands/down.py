"""Define `cluster down`, which deletes the created nodes, or uninstalls the cluster from existing machines."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, detail_option, plain_option, yes_option

if TYPE_CHECKING:
    from cluster_cli.base.events import Detail


@click.command(short_help="Delete the nodes, or uninstall from existing machines.")
@cluster_argument
@yes_option
@plain_option
@detail_option
@click.pass_context
def command(context: click.Context, cluster: Path, yes: bool, detail: "Detail") -> None:
    """Remove what `cluster up` created. You must type the cluster's name to confirm.

    In a lab (a cluster of containers on this machine), the command removes
    the nodes, their volumes and their network. It keeps the nodes' container
    image, the reports of past runs, and the file with the cluster's passwords
    and keys (secrets.yml).

    Virtual machines that `up` created are deleted with their disks. Other
    machines on the same platform are not touched.

    On machines that you provided, the command removes the services, files and
    packages that `up` installed. Files that `up` replaced are restored.
    Services that ran before the first `up` are started with their original
    configuration. Accounts that `up` created for operators are locked. The
    command does not remove databases, the content of web sites, accounts or
    kernel settings, and lists what remains. The kernel settings last until
    the next boot.
    """
    from cluster_cli.base.confirmation import confirm_name
    from cluster_cli.base.errors import Exit
    from cluster_cli.operations.down import destroy_nodes, uninstall
    from cluster_cli.render.workspace import Workspace, short_path

    workspace = Workspace.open(cluster)
    if workspace.topology.traits.creates_nodes:
        confirm_name(workspace.topology.name, "this deletes all nodes with their data", yes)
        removed = destroy_nodes(workspace, ignore_step if detail == "quiet" else print_step)
        click.echo(f"removed: {', '.join(removed)}" if removed else "nothing to remove")
        code = Exit.OK
    else:
        confirm_name(workspace.topology.name, "this stops the services and removes what was installed", yes)
        code, _ = uninstall(workspace, detail=detail)
    if detail != "quiet" and code == Exit.OK:
        click.echo(f"next: to create it again: cluster up {short_path(workspace)}", err=True)
    context.exit(int(code))


def print_step(node: str, text: str) -> None:
    """Print a step of the removal."""
    click.echo(f"{node}: {text}" if node else text, err=True)


def ignore_step(_node: str, _text: str) -> None:
    """Ignore a step of the removal. In quiet mode, this function replaces `print_step`."""
