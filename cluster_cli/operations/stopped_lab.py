"""Stop the nodes of a lab without removing them."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes import ssh
from cluster_cli.nodes.lock.nodes import refuse_busy
from cluster_cli.providers.interface import RUNNING, Notify, Provider
from cluster_cli.providers.lifecycle import not_a_lab
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.run import record_command


def existing_lab(workspace: Workspace) -> Provider:
    """Return the provider of a lab. Raises ClusterError if the cluster is not a lab, or has no nodes."""
    traits = workspace.topology.traits
    if not (traits.disposable and traits.has_power_switch):  # nobody is asked before all nodes stop
        raise not_a_lab(workspace)
    lab = open_provider(workspace)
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
        if RUNNING in lab.states().values():
            refuse_busy(workspace)
        ssh.close_all(workspace.inventory.hosts)
        return lab.shut_down(notify)
