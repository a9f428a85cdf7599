"""Stop the nodes of a lab without removing them."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes import ssh
from cluster_cli.nodes.lock.nodes import refuse_busy
from cluster_cli.providers.containers.lab import Lab, Notify
from cluster_cli.providers.containers.workspace_lab import open_lab
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.run import record_command


def existing_lab(workspace: Workspace) -> Lab:
    """Return the cluster's lab. Raises ClusterError if the cluster is not a lab, or has no containers."""
    lab = open_lab(workspace)
    if not lab.states():
        raise ClusterError(
            f"the lab {workspace.topology.name} has no nodes",
            why="it was removed, or never created",
            hint=f"create it: cluster up {short_path(workspace)}",
        )
    return lab


def stop_lab(workspace: Workspace, notify: Notify) -> list[str]:
    """Shut down the running nodes, and return their names. Raises ClusterError if another run is active."""
    lab = existing_lab(workspace)
    with record_command(workspace, "lab-stop", {}):
        if "running" in lab.states().values():
            refuse_busy(workspace)
        ssh.close_all(workspace.inventory.hosts)
        return lab.stop(notify)
