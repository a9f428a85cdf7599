"""Define the command `cluster trust`."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_option, node_argument, yes_option

if TYPE_CHECKING:
    from cluster_cli.render.workspace import Workspace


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
    from cluster_cli.render.workspace import Workspace, command_line
    from cluster_cli.runs.run import record_command

    workspace = Workspace.open(cluster)
    workspace.host(node)
    refuse_key_in_topology(workspace, node)
    with record_command(workspace, "trust", {"node": node}):
        accept_key(workspace, node, yes=yes)
    click.echo(f"stored the new key of {node}; next: {command_line(workspace, f'up --node {node}')}")


def refuse_key_in_topology(workspace: "Workspace", node: str) -> None:
    """Raise ClusterError if the node's host key is set in the topology."""
    from cluster_cli.base.errors import ClusterError, Exit

    if workspace.topology.nodes[node].ssh.host_key:
        raise ClusterError(
            f"the host key of {node} is set in the topology",
            where=f"{workspace.paths.topology}: nodes.{node}.ssh.host_key",
            hint="correct or remove it there, then run this command again",
            code=Exit.USAGE,
        )


def accept_key(workspace: "Workspace", node: str, *, yes: bool) -> str:
    """Show a node's stored and presented host keys. After confirmation, store and return the presented key."""
    from cluster_cli.base.confirmation import confirm_name
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.nodes import contact, ssh

    host = workspace.host(node)
    ssh.close_all([host])
    stored = contact.fingerprints(workspace.paths.known_hosts, host)
    offered = contact.offered_key(host)
    if not offered:
        raise ClusterError(
            f"{node} presents no host key", hint="start the node, and check its address", code=Exit.UNREACHABLE
        )
    click.echo(f"stored:    {', '.join(stored) or 'none'}", err=True)
    click.echo(f"presented: {contact.fingerprint(offered.split()[1])}", err=True)
    confirm_name(node, "the presented key will be trusted", yes)
    contact.pin_host_keys(workspace, {node: (offered,)})
    return offered
