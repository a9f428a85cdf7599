"""`cluster restore NAME --to cluster` for a file set, or for any store but a database."""

import subprocess
from contextlib import nullcontext
from typing import Any

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.contract.backed_up import has_one_copy, shared_mount
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.contract.stores import DataStore, Objects
from cluster_cli.control.database.exchange import start_piped
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import objects_aside
from cluster_cli.operations.backups.empty_members import prepare_empty_members, refuse_undo_without_majority
from cluster_cli.operations.backups.file_selection import (
    Backups,
    current_nodes,
    file_set,
    selected_backups,
    users_stopped,
)
from cluster_cli.operations.backups.file_steps import EXCHANGE_PROGRAM, STEP_SECONDS, run_step, stream_backup
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult, source_node
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run
from cluster_cli.topology.backup import FileSet


def restore_in_place(
    workspace: Workspace, name: str, request: RestoreRequest, *, absent: bool = False
) -> RestoreResult:
    """Restore a file set to its original paths on all its nodes. Existing files are moved aside.

    If an earlier restore was interrupted, it is continued. If `absent` is set, only missing paths are restored.

    A service's snapshots are restored while the service is stopped. With `absent`, a service's store is restored
    only if it has lost its data.

    Raises ClusterError with exit code 2 if the user does not confirm, and 1 if a node fails.
    """
    source, files = source_node(workspace, request), file_set(workspace, name)
    backups = selected_backups(workspace, source, name, request)
    if has_one_copy(workspace.topology, files):
        backups = dict.fromkeys(current_nodes(workspace, name), *backups.values())
    hosts = [workspace.host(node) for node in files.nodes if node in backups]
    if absent and isinstance(files, DataStore):
        hosts = hosts_without_data(hosts, files, backups)
    # A store that is no mount point is restored whole. Otherwise each node decides which paths it lacks.
    partial = absent and (not isinstance(files, DataStore) or bool(shared_mount(workspace.topology, files)[0]))
    options = {node: f" absent={row['at']}" if partial else "" for node, row in backups.items()}
    ids = {node: row["id"] for node, row in backups.items()}
    result: dict[str, Any] = {"copies": ids, "nodes": [host.name for host in hosts]}
    for host in hosts:
        size = 0 if absent else backups[host.name].get("size") or backups[host.name]["bytes"]
        run_step(host, "check", f"{name} {size}{options[host.name]}")
        if isinstance(files, Objects):
            objects_aside.refuse_if_kept(workspace, name, host)
    if request.dry or not hosts:
        return RestoreResult(name, source.name, request.dry, result)
    confirm_name(name, restore_warning(name, files, result["nodes"]), request.yes)
    arguments = {"database": name, "to": "cluster", "backup": request.backup, "node": source.name}
    with record_run(workspace, "restore", ["bring", "exchange"], arguments=arguments) as run:
        with run.stage("bring", f"Copy the files of {name} to their nodes"):
            if isinstance(files, Objects):
                kept_at = objects_aside.keep_previous(run, source, hosts[0], name, unless_empty=absent)
                options = {hosts[0].name: f" {kept_at}"}
            prefix = "CLUSTER_MIXED_VERSIONS=1 " if has_mixed_versions(hosts, files) else ""
            for host in hosts:
                command = f"{prefix}{EXCHANGE_PROGRAM} receive {name}{options[host.name] if partial else ''}"
                send_backup(source, host, name, ids[host.name], command)
            prepare_empty_members(hosts, files)
        with run.stage("exchange", f"Replace the files of {name}"), users_stopped(workspace, hosts, files):
            results = {host.name: run_step(host, "put", name + options[host.name]) for host in hosts}
    result["aside"] = {node: node_result["aside"] for node, node_result in results.items()}
    if isinstance(files, DataStore) and files.restore_note:
        result["note"] = files.restore_note
    return RestoreResult(name, source.name, False, result)


def hosts_without_data(hosts: list[Host], store: DataStore, backups: Backups) -> list[Host]:
    """Return the nodes that have lost a store's data. Snapshots are restored on all nodes or on none."""
    if isinstance(store, Snapshots):
        return [] if any(run_step(host, "count", store.name)["entries"] for host in hosts) else hosts
    return [host for host in hosts if run_step(host, "lost", f"{store.name} {backups[host.name]['at']}")["lost"]]


def restore_warning(name: str, files: FileSet, nodes: list[str]) -> str:
    """Return what a restore in place does, for the question before it."""
    warning = (
        f"the objects of {name} will be backed up, and then replaced from the backup; stop clients that write them"
        if isinstance(files, Objects)
        else f"{', '.join(files.paths)} on {', '.join(nodes)} will be replaced from the backup; "
        "the existing files will be moved aside"
    )
    return (
        f"{files.restore_warning}; {warning}"
        if isinstance(files, DataStore) and files.restore_warning
        else warning
    )


def has_mixed_versions(hosts: list[Host], files: FileSet) -> bool:
    """Return whether the nodes of a service run different versions of its software, or might do so."""
    if not (isinstance(files, Snapshots) and files.version_query):
        return False
    query = files.version_query
    replies = ssh.on_all(hosts, lambda host: ssh.run(host, query, timeout=STEP_SECONDS)).values()
    return any(reply.rc for reply in replies) or len({reply.out for reply in replies}) > 1


def send_backup(source: Host, host: Host, name: str, backup_id: str, command: str) -> None:
    """Send a backup to a command on a node, unless the node already has it from an interrupted restore."""
    state = run_step(host, "look", name)
    if not (state["aside"] and state["coming"]):
        receiver = start_piped(host, command, stdin=subprocess.PIPE)
        stream_backup(source, name, backup_id, receiver)


def undo(workspace: Workspace, name: str, request: RestoreRequest) -> RestoreResult:
    """Put back the files from before a restore. The restored files are moved aside."""
    files = file_set(workspace, name)
    refuse_undo_without_majority([workspace.host(node) for node in files.nodes], files)
    confirm_name(
        name,
        f"{name} will get back its files from before the restore; the restored files will be moved aside",
        request.yes,
    )
    if isinstance(files, Objects):
        return objects_aside.undo(workspace, name)
    return run_on_all(workspace, name, "undo", f"Put back the previous files of {name}")


def delete_previous(workspace: Workspace, name: str, request: RestoreRequest) -> RestoreResult:
    """Delete the files that were moved aside."""
    confirm_name(name, f"the previous files of {name} will be permanently deleted", request.yes)
    return run_on_all(workspace, name, "forget", f"Delete the previous files of {name}")


def run_on_all(workspace: Workspace, name: str, step: str, title: str) -> RestoreResult:
    """Run a step on every node of a file set.

    If the file set consists of a service's snapshots, that service is stopped during the step `undo`.
    """
    files = file_set(workspace, name)
    hosts = [workspace.host(node) for node in current_nodes(workspace, name)]
    arguments = {"database": name, "step": step}
    with (
        record_run(workspace, "restore", [step], arguments=arguments) as run,
        run.stage(step, title),
        users_stopped(workspace, hosts, files) if step == "undo" else nullcontext(),
    ):
        results = {host.name: run_step(host, step, name) for host in hosts}
        if isinstance(files, Objects):
            objects_aside.forget(run, name)
    return RestoreResult(name, "", False, {"nodes": results})
