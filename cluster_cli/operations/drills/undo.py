"""Undo what a drill has changed. Each function is safe to repeat, even if there is nothing to undo."""

from collections.abc import Callable, Mapping

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.drill_client import control_of
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.catalogue import all_clients
from cluster_cli.providers.interface import RUNNING
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.workspace import Workspace
from cluster_node.drill.fault import DRILL_DIR, REQUEST_FILE

# A leftover describes a change to undo. Its key "what" selects a function in UNDO_FUNCTIONS, and its other keys
# are that function's arguments.
Leftover = Mapping[str, str]
ENTRIES = "entries"
TIMEOUT_SECONDS = 60
STOP = "systemctl stop cluster-drill"
# Ending a fault deletes its request file. If the file still exists, the fault has not ended, so this command
# tries again to end it. If the file is missing, no fault is active, and only the directory is removed.
RETRY_END = f"if [ -e {REQUEST_FILE} ]; then exec python3 -IB {DRILL_DIR}/program end; fi; rm -rf {DRILL_DIR}"


def start_node(workspace: Workspace, leftover: Leftover) -> None:
    """Start a node that a drill has switched off."""
    provider = open_provider(workspace)
    if provider.states().get(leftover["node"]) != RUNNING:
        provider.power_on(leftover["node"])


def end_fault(workspace: Workspace, leftover: Leftover) -> None:
    """End a fault on a node before the fault's time limit. If an earlier attempt to end it failed, try again."""
    host = workspace.host(leftover["node"])
    reply = ssh.run(host, STOP, timeout=TIMEOUT_SECONDS)
    if reply.rc == 0 or "not loaded" in reply.err:
        reply = ssh.run(host, RETRY_END, timeout=TIMEOUT_SECONDS)
    if reply.rc:
        hint = f"reboot the node to end all faults: cluster ssh {host.name} -- sudo reboot"
        raise ClusterError("the fault did not end", where=host.name, why=reply.err.strip(), hint=hint)


def remove_entries(workspace: Workspace, leftover: Leftover) -> None:
    """Remove what a test client has written."""
    [client] = [client for client in all_clients(workspace.topology) if client.name == leftover["client"]]
    control_of(workspace, client).remove()


def remove_copy(workspace: Workspace, leftover: Leftover) -> None:
    """Stop the restore that a drill started on a backup node, and delete the restored copy."""
    host, name = workspace.host(leftover["node"]), leftover["database"]
    units = f"cluster-backup@restore:{name} cluster-backup-scratch@{name}"
    command = (
        f"systemctl stop {units}; systemctl reset-failed {units}; systemctl start cluster-backup@discard:{name}"
    )
    if (reply := ssh.run(host, command, timeout=TIMEOUT_SECONDS)).rc:
        message, hint = f"the restored copy of {name} was not deleted", f"cluster restore {name} --discard"
        raise ClusterError(message, where=host.name, why=reply.err.strip().split("\n")[-1], hint=hint)


UNDO_FUNCTIONS: Mapping[str, Callable[[Workspace, Leftover], None]] = {
    "start": start_node,
    "end": end_fault,
    ENTRIES: remove_entries,
    "copy": remove_copy,
}


def undo(workspace: Workspace, leftover: Leftover) -> None:
    """Undo one change. Raises ClusterError if the change cannot be undone at the moment."""
    UNDO_FUNCTIONS[leftover["what"]](workspace, leftover)
