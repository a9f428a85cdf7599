"""Handle members without data, such as new machines, when a service that needs a majority is restored."""

import shlex
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.contract.members import majority
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.nodes import ssh
from cluster_cli.topology.backup import FileSet
from cluster_node.base.restore_suffixes import PREVIOUS


def prepare_empty_members(hosts: Sequence[Host], files: FileSet) -> None:
    """Enable the service's units, and create its missing data directories. Raises ClusterError.

    On a node that never joined the service, the units are disabled, so the restore would not start them.

    The empty directory becomes the node's previous data, which an undo puts back. Without it, the node would keep
    the restored data after an undo, and could overwrite the data of the other members.
    """
    if isinstance(files, Snapshots) and files.needs_majority:
        command = f"mkdir -p {shlex.join(files.paths)} && systemctl enable --quiet {shlex.join(files.units)}"
        run_on_members(hosts, command, f"{files.name} could not be prepared for the restore")


def refuse_undo_without_majority(hosts: Sequence[Host], files: FileSet) -> None:
    """Raise ClusterError if an undo would leave so many members empty that the service could not start."""
    if not (isinstance(files, Snapshots) and files.needs_majority):
        return
    previous = shlex.quote(files.paths[0] + PREVIOUS)
    command = f"[ ! -d {previous} ] || find {previous} -maxdepth 0 -empty"
    outputs = run_on_members(hosts, command, f"the previous data of {files.name} could not be read")
    empty_nodes = [node for node, output in outputs.items() if previous in output]
    if len(hosts) - len(empty_nodes) < majority(hosts):
        raise ClusterError(
            f"the restore of {files.name} cannot be undone",
            where=", ".join(empty_nodes),
            why="these nodes had no data before the restore, so the service would have no majority",
            hint=f"nothing was changed; the other nodes keep their previous data in {previous}",
        )


def run_on_members(hosts: Sequence[Host], command: str, failure: str) -> dict[str, str]:
    """Run a command on all nodes, and return its output by node. Raises ClusterError if it fails."""
    replies = ssh.on_all(hosts, lambda host: ssh.run(host, command, timeout=60))
    for node, reply in replies.items():
        if reply.rc != 0:
            reason, hint = reply.err.strip(), "fix the cause, and run the same command again"
            raise ClusterError(failure, where=node, why=reason, hint=hint, code=reply.exit_code)
    return {node: reply.out for node, reply in replies.items()}
