"""cluster down"""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, detail_option, plain_option, yes_option

if TYPE_CHECKING:
    from cluster_cli.runs.progress import Detail


@click.command(short_help="Remove a lab, or uninstall from existing machines.")
@cluster_argument
@yes_option
@plain_option
@detail_option
@click.pass_context
def command(context: click.Context, cluster: Path, yes: bool, plain: bool, detail: "Detail") -> None:
    """Remove what `up` created. You must type the cluster's name to confirm.

    Lab: removes the nodes, their volumes and their network. The node image, the reports of past
    runs, and the file with the cluster's passwords and keys (secrets.yml) are kept.

    Existing machines: removes the services, files and packages that `up` installed.
    Files that `up` replaced are restored, and services that ran before the first `up` are started with
    their original configuration. Accounts that `up` created for operators are locked. The command
    lists what it keeps: databases, the content of web sites, accounts, and kernel settings
    (which last until the next boot).
    """
    from cluster_cli.base.confirmation import confirm_name
    from cluster_cli.commands.show.run import show_errors
    from cluster_cli.commands.show.undone import show_undone
    from cluster_cli.operations.down import remove_from_machines, remove_lab
    from cluster_cli.operations.up import CONTACT
    from cluster_cli.render.workspace import Workspace, short_path
    from cluster_cli.runs.outcome import errors
    from cluster_cli.runs.run import recorded

    workspace = Workspace.open(cluster)
    if workspace.topology.is_lab:
        confirm_name(workspace.topology.name, "this deletes all nodes with their data", yes)
        removed = remove_lab(workspace, silent if detail == "quiet" else tell)
        words = f"removed: {', '.join(removed)}" if removed else "nothing to remove"
        click.echo(words)
        if detail != "quiet":
            click.echo(f"next: to create it again: cluster up {short_path(workspace)}", err=True)
        return
    confirm_name(workspace.topology.name, "this stops the services and removes what was installed", yes)
    steps = [CONTACT, "remove"]
    with recorded(workspace, "down", steps, arguments={}, plain=plain, detail=detail, unsealed=True) as run:
        outcome, undone = remove_from_machines(run)
        run.code = outcome.code
    for each in undone:
        show_undone(each)
    show_errors(errors(outcome, run.folder, short_path(workspace)))
    if detail != "quiet":
        click.echo(f"next: to create it again: cluster up {short_path(workspace)}", err=True)
    context.exit(int(outcome.code))


def tell(node: str, text: str) -> None:
    """Print a step of the removal."""
    click.echo(f"{node}: {text}" if node else text, err=True)


def silent(_node: str, _text: str) -> None:
    """Print nothing."""
