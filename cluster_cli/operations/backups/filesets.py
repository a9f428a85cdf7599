"""`cluster restore NAME` for a file set: restore to a directory on this machine, or to the original paths.

A file set is a named group of paths on nodes (`backup.files` in the topology).
"""

import shlex
import shutil
import subprocess
from contextlib import AbstractContextManager, nullcontext, suppress
from pathlib import Path
from tempfile import TemporaryFile
from threading import Thread
from typing import IO, Any

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import sync_directory
from cluster_cli.base.paths import private_directory
from cluster_cli.contract.backed_up import has_one_copy, shared_mount
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.contract.stores import DataStore, Objects
from cluster_cli.control.backup_nodes import BACKUP_PROGRAM, list_backups
from cluster_cli.control.database.exchange import start_piped
from cluster_cli.control.pacemaker.files import mounting_node, service_paused
from cluster_cli.nodes import ssh
from cluster_cli.nodes.step_result import parse_step_result
from cluster_cli.operations.backups import objects_aside
from cluster_cli.operations.backups.bundle import refuse_not_empty
from cluster_cli.operations.backups.empty_members import prepare_empty_members, refuse_undo_without_majority
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult, source_node
from cluster_cli.operations.backups.stopped_services import service_stopped
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run
from cluster_cli.topology.backup import FileSet
from cluster_node.backup_files.patterns import PREVIOUS, UNDONE

EXCHANGE_PROGRAM = "python3 -I /usr/local/lib/cluster/files-exchanger"
STEP_SECONDS = 24 * 3600.0  # a step can copy or delete a whole store
FINISH_SECONDS = 2.0  # how long to wait for the transfer to finish after the receiver has exited
UNPACK_COMMAND = ["tar", "--extract", "--no-same-owner", "--no-same-permissions"]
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


def restore_into(workspace: Workspace, name: str, request: RestoreRequest, folder: Path) -> RestoreResult:
    """Restore files to a new directory on this machine, with a subdirectory for each node.

    The restored files are owned by the current user. Either all files are restored, or none. Raises ClusterError
    (exit 2) if `folder` already exists and is not empty.
    """
    refuse_not_empty(folder)
    source = source_node(workspace, request)
    backup_ids = {node: row["id"] for node, row in selected_backups(workspace, source, name, request).items()}
    result = {"into": str(folder), "copies": backup_ids}
    if request.dry:
        return RestoreResult(name, source.name, True, result)
    staging = folder.absolute().parent / f".{folder.name}.coming"
    shutil.rmtree(staging, ignore_errors=True)  # an interrupted restore may have left it behind
    arguments = {"database": name, "into": str(folder), "backup": request.backup, "node": source.name}
    with record_run(workspace, "restore", ["restore"], arguments=arguments) as run:
        with run.stage("restore", f"Restore the files of {name} to a directory"):
            for node, backup_id in backup_ids.items():
                unpack = [*UNPACK_COMMAND, "--directory", str(private_directory(staging / node))]
                with (
                    TemporaryFile() as errors,
                    subprocess.Popen(unpack, stdin=subprocess.PIPE, stderr=errors) as tar,
                ):
                    stream_backup(source, name, backup_id, tar, errors)
        staging.replace(folder)
        sync_directory(folder.absolute().parent)
    return RestoreResult(name, source.name, False, result)


def stream_backup(
    source: Host, name: str, backup_id: str, receiver: "subprocess.Popen[bytes]", errors: IO[bytes] | None = None
) -> None:
    """Stream a backup from a backup node to a process. Raises ClusterError if the sender or the receiver fails.

    Args:
        source: The backup node.
        name: The name of the file set.
        backup_id: The id of the backup.
        receiver: The process that reads the backup on its standard input.
        errors: The file to which the receiver's standard error goes, or None if it goes to a pipe.
    """
    sender = start_piped(source, f"{BACKUP_PROGRAM} files-give {name} {backup_id}", stdin=subprocess.DEVNULL)
    copier = Thread(target=forward, args=(sender, receiver), daemon=True)
    copier.start()
    # Wait for the receiver first, because it exits early if it refuses the files. At that time, the sender might
    # still be waiting for the repository.
    receiver.wait()
    copier.join(FINISH_SECONDS)
    if copier.is_alive():
        sender.kill()
    if receiver.returncode:
        if errors:
            errors.seek(0)
        output = errors or receiver.stderr
        raise restore_error(source, backup_id, output.read() if output else b"")
    if sender.wait():
        raise restore_error(source, backup_id, sender.stderr.read() if sender.stderr else b"")


def forward(sender: "subprocess.Popen[bytes]", receiver: "subprocess.Popen[bytes]") -> None:
    """Copy the sender's output to the receiver's input, until one of the processes exits."""
    assert sender.stdout
    assert receiver.stdin
    with suppress(BrokenPipeError):
        while chunk := sender.stdout.read(1 << 20):
            receiver.stdin.write(chunk)
        receiver.stdin.close()


def restore_error(source: Host, backup_id: str, output: bytes) -> ClusterError:
    """Return the error for a failed restore. The reason is the last line of `output` (a process's stderr)."""
    reason = output.decode(errors="replace").strip().split("\n")[-1]
    return ClusterError(
        f"backup {backup_id} could not be restored",
        where=source.name,
        why=reason,
        hint="existing files were not changed; for objects, run the same command again or use --undo",
    )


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
    partial = absent and (not isinstance(files, DataStore) or bool(shared_mount(workspace.topology, files)[0]))
    options = {node: f" absent={row['at']}" if partial else "" for node, row in backups.items()}
    ids = {node: row["id"] for node, row in backups.items()}
    result: dict[str, Any] = {"copies": ids, "nodes": [host.name for host in hosts]}
    for host in hosts:
        size = 0 if absent else backups[host.name].get("size") or backups[host.name]["bytes"]
        run_step(host, "check", f"{name} {size}{options[host.name]}")
    if isinstance(files, Objects) and hosts:
        objects_aside.refuse_if_kept(workspace, name, resumed=bool(run_step(hosts[0], "look", name)["coming"]))
    if request.dry or not hosts:
        return RestoreResult(name, source.name, request.dry, result)
    confirm_name(name, restore_warning(name, files, result["nodes"]), request.yes)
    arguments = {"database": name, "to": "cluster", "backup": request.backup, "node": source.name}
    with record_run(workspace, "restore", ["bring", "exchange"], arguments=arguments) as run:
        with run.stage("bring", f"Copy the files of {name} to their nodes"):
            if isinstance(files, Objects):
                is_empty = absent and not run_step(hosts[0], "count", name)["entries"]
                options[hosts[0].name] = f" {0 if is_empty else objects_aside.keep(run, source, name, PREVIOUS)}"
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
        return undo_objects(workspace, name)
    return run_on_all(workspace, name, "undo", f"Put back the previous files of {name}")


def undo_objects(workspace: Workspace, name: str) -> RestoreResult:
    """Restore the backup that was made before a restore of objects. The present objects are backed up first."""
    host = workspace.host(*current_nodes(workspace, name))
    source, previous = objects_aside.previous(
        workspace, name, resumed=bool(run_step(host, "look", name)["coming"])
    )
    with (
        record_run(workspace, "restore", ["undo"], arguments={"database": name, "step": "undo"}) as run,
        run.stage("undo", f"Put back the previous objects of {name}"),
    ):
        kept_at = objects_aside.keep(run, source, name, UNDONE)
        receiver = start_piped(host, f"{EXCHANGE_PROGRAM} receive {name}", stdin=subprocess.PIPE)
        stream_backup(source, name + PREVIOUS, previous, receiver)
        state = run_step(host, "put", f"{name} {kept_at}")
    return RestoreResult(name, "", False, {"nodes": {host.name: state}})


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


def run_step(host: Host, step: str, arguments: str) -> dict[str, Any]:
    """Run a step for a set (the first argument) on a node, and return its result. Raises ClusterError."""
    reply = ssh.run(host, f"{EXCHANGE_PROGRAM} {step} {arguments}", timeout=STEP_SECONDS)
    name = arguments.split()[0]
    hint = "fix the cause, and run the same command again"
    hint += f"; to undo the restore: cluster restore {name} --undo" if step in ("receive", "put") else ""
    if "python3: can't open file" in reply.err or "The result is printed as JSON" in reply.err:
        hint = "set up this node for restores: cluster up --only backup; then run the same command again"
    return parse_step_result(reply, f"{host.name}: step `{step}` failed", f"files {name}", hint)
