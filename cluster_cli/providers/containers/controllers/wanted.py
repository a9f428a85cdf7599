"""Derive the controllers of a lab from its topology, and start them."""

from cluster_cli.providers.containers.controllers import processes
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.declared import get_or_create_secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.pacemaker.fence_devices import LAB_SECRET, LAB_USER, lab_controllers


def check_program(workspace: Workspace) -> None:
    """Raise ClusterError if the lab needs controllers, and this machine cannot run them."""
    if lab_controllers(workspace.topology):
        processes.require_program()


def start_controllers(lab: Lab, workspace: Workspace) -> list[str]:
    """Run the controllers that the topology asks for, and no others. Return the nodes of those that were started.

    A node must be running, because this machine has its address in the lab's network only then.
    """
    controllers = {}
    if section := lab_controllers(workspace.topology):
        password = get_or_create_secret(Secrets.open(workspace.paths.secrets, lab.name), LAB_SECRET).value
        controllers = {
            node: processes.Controller(node, f"{lab.name}-{node}", own.address, own.port or 0, LAB_USER, password)
            for node, own in section.nodes.items()
        }
    return processes.run_only(lab.name, lab.engine, controllers, workspace.paths.state / "controllers")
