"""Accept the new SSH host key of a reinstalled machine."""

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes import contact, ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_command


def trust(workspace: Workspace, node: str, *, yes: bool) -> None:
    """Replace a node's stored host key with the key that it presents now."""
    workspace.host(node)
    refuse_key_in_topology(workspace, node)
    with record_command(workspace, "trust", {"node": node}):
        accept_key(workspace, node, yes=yes)


def refuse_key_in_topology(workspace: Workspace, node: str) -> None:
    """Raise ClusterError if the node's host key is set in the topology."""
    if workspace.topology.nodes[node].ssh.host_key:
        raise ClusterError(
            f"the host key of {node} is set in the topology",
            where=f"{workspace.paths.topology}: nodes.{node}.ssh.host_key",
            hint="correct or remove it there, then run this command again",
            code=Exit.USAGE,
        )


def accept_key(workspace: Workspace, node: str, *, yes: bool) -> str:
    """Show a node's stored and presented host keys. After confirmation, store and return the presented key."""
    host = workspace.host(node)
    ssh.close_all([host])
    stored = contact.fingerprints(workspace.paths.known_hosts, host)
    offered = contact.offered_key(host)
    if not offered:
        raise ClusterError(
            f"{node} presents no host key", hint="start the node, and check its address", code=Exit.UNREACHABLE
        )
    tell(f"stored:    {', '.join(stored) or 'none'}")
    tell(f"presented: {contact.fingerprint(offered.split()[1])}")
    confirm_name(node, "the presented key will be trusted", yes)
    contact.pin_host_keys(workspace, {node: (offered,)})
    return offered
