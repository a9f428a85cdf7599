"""Define the command `cluster trust`."""

from pathlib import Path

import click

from cluster_cli.commands.options import cluster_option, node_argument, yes_option


@click.command(short_help="Accept the new SSH host key of a reinstalled node.")
@cluster_option
@yes_option
@node_argument
def command(cluster: Path, yes: bool, node: str) -> None:
    """Replace the stored SSH host key of NODE with the key that the node presents now.

    Use this command after a machine was reinstalled. The command shows the
    fingerprints of both keys, and you must type the node's name to confirm.
    Before you confirm, compare the new fingerprint with the fingerprint on
    the node's console.
    """
    from cluster_cli.operations.trust import trust
    from cluster_cli.render.workspace import Workspace, command_line

    workspace = Workspace.open(cluster)
    trust(workspace, node, yes=yes)
    click.echo(f"stored the new key of {node}; next: {command_line(workspace, f'up --node {node}')}")
