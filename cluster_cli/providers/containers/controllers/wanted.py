"""Derive the controllers of a lab from its topology, and start them."""

import hashlib

from cluster_cli.providers.containers.controllers import processes
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.declared import get_or_create_secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.pacemaker.fence_devices import LAB_SECRET, lab_controllers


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
        # ipmi_sim accepts cipher suite 0, which needs only the user's name. So that name is a secret too.
        user = hashlib.sha256(password.encode()).hexdigest()[:15]  # its limit; as in the role `fencing`
        controllers = {
            node: processes.Controller(node, f"{lab.name}-{node}", own.address, own.port or 0, user, password)
            for node, own in section.nodes.items()
        }
    return processes.run_only(lab.name, lab.engine, controllers, workspace.paths.state / "controllers")
