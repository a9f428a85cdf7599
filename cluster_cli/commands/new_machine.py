"""Prepare the new machine of a node before the old machine is taken out of service."""

from collections.abc import Mapping
from dataclasses import replace

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.node_changes import Options
from cluster_cli.commands.trust import accept_key
from cluster_cli.lab.workspace_lab import build_images
from cluster_cli.nodes import contact, ssh
from cluster_cli.operations.topology_change import Changed
from cluster_cli.operations.upgrade import progress
from cluster_cli.operations.upgrade.machine_settings import write_settings
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import noted


def prepare_machine(
    workspace: Workspace, changed: Changed, node: str, settings: Mapping[str, str], options: Options
) -> Mapping[str, str]:
    """Build the image of a new lab node, or accept the host key of a new machine, and test its login.

    Return the node's new settings, including the host key if the topology sets one. The old machine keeps
    serving clients during this step, unless it was reinstalled to become the new one.
    """
    if workspace.topology.is_lab:
        build_images(workspace, [node], changed.topology.nodes[node].release)
        return settings
    new = replace(workspace, topology=changed.topology)
    if not changed.difference and node not in progress.to_repeat(workspace):
        refuse_same_machine(new, node)
    with noted(new, "trust", {"node": node}):
        key = accept_key(new, node, yes=options.yes)
    if new.topology.nodes[node].ssh.host_key:
        settings = {**settings, "host_key": key}
    if not changed.difference:  # the old machine is gone: the next contact must expect the new key
        progress.begin(workspace, node)
        write_settings(workspace, node, settings)
    refuse_unusable(new, node)
    return settings


def refuse_settings(workspace: Workspace, node: str, settings: Mapping[str, str]) -> None:
    """Raise ClusterError if an option does not fit the provider, or if SSH would still reach the old machine."""
    wrong, why = (
        (("address", "host"), "a lab") if workspace.topology.is_lab else (("release",), "existing machines")
    )
    if found := [name for name in wrong if name in settings]:
        what = f"--{'ssh-host' if found[0] == 'host' else found[0]} cannot be used with {why}"
        raise ClusterError(what, where=str(workspace.paths.topology), hint="remove it", code=Exit.USAGE)
    if "address" in settings and "host" not in settings and workspace.topology.nodes[node].ssh.host:
        raise ClusterError(
            f"SSH would still reach the old machine of {node}",
            where=f"{workspace.paths.topology}: nodes.{node}.ssh.host",
            hint="also name the SSH address of the new machine: --ssh-host ADDRESS",
            code=Exit.USAGE,
        )


def refuse_same_machine(workspace: Workspace, node: str) -> None:
    """Raise ClusterError if a machine that should have been reinstalled still has its old host key."""
    host = workspace.host(node)
    ssh.close_all([host])
    offered = contact.offered_key(host)
    if offered and contact.fingerprint(offered.split()[1]) in contact.fingerprints(
        workspace.paths.known_hosts, host
    ):
        raise ClusterError(
            f"{node} is still the old machine",
            why="it presents the stored host key",
            hint="reinstall it first, or name another machine: --address ADDRESS",
            code=Exit.USAGE,
        )


def refuse_unusable(workspace: Workspace, node: str) -> None:
    """Raise ClusterError if the new machine refuses the login or sudo, or has no Python."""
    answer = ssh.run(workspace.host(node), "command -v python3", timeout=15)
    if answer.rc:
        raise ClusterError(
            f"the new machine of {node} cannot be used",
            why=contact.error_line(answer) or "it has no python3",
            hint="it must accept the login under `ssh` in the topology, allow sudo without a password, and have "
            "python3",
            code=Exit.UNREACHABLE,
        )
