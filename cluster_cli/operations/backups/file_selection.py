"""Choose the backups and the nodes for a restore of files or objects."""

import shlex
from contextlib import AbstractContextManager
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.backed_up import has_one_copy, shared_mount
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.control.backup_nodes import list_backups
from cluster_cli.control.pacemaker.files import mounting_node, service_paused
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups.restoring import RestoreRequest
from cluster_cli.operations.backups.stopped_services import service_stopped
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.backup import FileSet

Backups = dict[str, dict[str, Any]]  # the rows of a backup node's list, by node


def file_set(workspace: Workspace, name: str) -> FileSet:
    """Return the file set from the topology."""
    assert workspace.topology.backup
    return workspace.topology.backup.files[name]


def group_of(workspace: Workspace, files: FileSet) -> str:
    """Return the Pacemaker group in whose file system the files are; empty if they do not move between nodes."""
    return shared_mount(workspace.topology, files)[1]


def current_nodes(workspace: Workspace, name: str) -> tuple[str, ...]:
    """Return the nodes on which a restore works. If the nodes share the data, that is the first one that can."""
    files = file_set(workspace, name)
    if group := group_of(workspace, files):
        return (mounting_node(workspace, group, files.nodes),)
    if isinstance(files, Snapshots) or not has_one_copy(workspace.topology, files):
        return files.nodes
    mount = shared_mount(workspace.topology, files)[0]
    command = f"timeout 30 mountpoint -q {shlex.quote(mount)}" if mount else "true"
    for node in files.nodes:
        if ssh.run(workspace.host(node), command, timeout=60).rc == 0:
            return (node,)
    raise ClusterError(
        f"no node can reach {mount or name}", where=", ".join(files.nodes), hint="see: cluster status"
    )


def users_stopped(workspace: Workspace, hosts: list[Host], files: FileSet) -> AbstractContextManager[None]:
    """Return a context in which the service of the files is stopped, if they have one."""
    group = group_of(workspace, files)
    return service_paused(workspace, group, hosts[0]) if group else service_stopped(hosts, files)


def selected_backups(workspace: Workspace, source: Host, name: str, request: RestoreRequest) -> Backups:
    """Return the backup to restore, by node.

    By default, each node gets its latest backup. If the request names a backup, only that backup is returned.
    Raises ClusterError if there is no backup.

    If one node's backup has all the data, only one backup is returned.
    """
    reply = list_backups((source,))[source.name]
    rows = [backup for backup in reply["backups"] if backup["kind"] == "files" and backup["files"] == name]
    rows = [row for row in rows if request.backup in (None, row["id"])]
    if has_one_copy(workspace.topology, file_set(workspace, name)):
        rows = rows[-1:]
    if rows:
        return {row["node"]: row for row in rows}
    raise ClusterError(
        f"there is no backup {request.backup} of {name}" if request.backup else f"there is no backup of {name}",
        where=source.name,
        why=reply.get("why", ""),
        hint=f"list the backups: cluster backups {name}",
    )
