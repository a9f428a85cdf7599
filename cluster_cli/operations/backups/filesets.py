"""`cluster restore NAME` for a file set: restore to a directory on this machine, or to the original paths.

A file set is a named group of paths on nodes (`backup.files` in the topology). In this module, `copy` is the id of
a backup.
"""

import shutil
import subprocess
from contextlib import nullcontext, suppress
from pathlib import Path
from tempfile import TemporaryFile
from threading import Thread
from typing import IO, Any

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import sync_directory
from cluster_cli.base.paths import private_directory
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.databases.exchange import BACKUP_PROGRAM, pipe
from cluster_cli.nodes import ssh
from cluster_cli.nodes.step_result import step_result
from cluster_cli.operations.backups.bundle import refuse_not_empty
from cluster_cli.operations.backups.nodes import list_backups
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult, source_node
from cluster_cli.operations.backups.stopped_services import stopped
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import recorded
from cluster_cli.topology.backup import FileSet

EXCHANGE_PROGRAM = "python3 -I /usr/local/lib/cluster/files-exchanger"
STEP_SECONDS = 3600.0
END_SECONDS = 2.0  # how long to wait for the transfer to end after the receiver has exited
UNPACK = ["tar", "--extract", "--no-same-owner", "--no-same-permissions"]
Copies = dict[str, str]  # backup ids by node


def file_set(workspace: Workspace, name: str) -> FileSet:
    """Return the file set from the topology."""
    assert workspace.topology.backup
    return workspace.topology.backup.files[name]


def selected_backups(workspace: Workspace, source: Host, name: str, request: RestoreRequest) -> Copies:
    """Return the id of the backup to restore, by node.

    By default, each node gets its latest backup. If the request names a backup, only that one is returned. If the
    files are a service's snapshots, only one backup is returned, because a snapshot has the data of all nodes.
    Raises ClusterError if there is no backup.
    """
    answer = list_backups((source,))[source.name]
    rows = [backup for backup in answer["backups"] if backup["kind"] == "files" and backup["files"] == name]
    rows = [row for row in rows if request.backup in (None, row["id"])]
    if isinstance(file_set(workspace, name), Snapshots):
        rows = rows[-1:]
    if rows:
        return {row["node"]: row["id"] for row in rows}
    raise ClusterError(
        f"there is no backup {request.backup} of {name}" if request.backup else f"there is no backup of {name}",
        where=source.name,
        why=answer.get("why", ""),
        hint=f"list the backups: cluster backups {name}",
    )


def restore_into(workspace: Workspace, name: str, request: RestoreRequest, folder: Path) -> RestoreResult:
    """Restore files to a new directory on this machine, with a subdirectory for each node.

    The restored files are owned by the current user. Either all files are restored, or none. Raises ClusterError
    (exit 2) if `folder` already exists and is not empty.
    """
    refuse_not_empty(folder)
    source = source_node(workspace, request)
    chosen = selected_backups(workspace, source, name, request)
    result = {"into": str(folder), "copies": chosen}
    if request.dry:
        return RestoreResult(name, source.name, True, result)
    draft = folder.absolute().parent / f".{folder.name}.coming"
    shutil.rmtree(draft, ignore_errors=True)  # from an interrupted restore
    arguments = {"database": name, "into": str(folder), "backup": request.backup, "node": source.name}
    with recorded(workspace, "restore", ["restore"], arguments=arguments, plain=request.plain) as run:
        with run.stage("restore", f"Restore the files of {name} to a directory"):
            for node, copy in chosen.items():
                unpack = [*UNPACK, "--directory", str(private_directory(draft / node))]
                with (
                    TemporaryFile() as errors,
                    subprocess.Popen(unpack, stdin=subprocess.PIPE, stderr=errors) as tar,
                ):
                    stream_backup(source, name, copy, tar, errors)
        draft.replace(folder)
        sync_directory(folder.absolute().parent)
    return RestoreResult(name, source.name, False, result)


def stream_backup(
    source: Host, name: str, copy: str, receiver: "subprocess.Popen[bytes]", errors: IO[bytes] | None = None
) -> None:
    """Stream a backup from a backup node to a process. Raises ClusterError if the sender or the receiver fails.

    Args:
        source: The backup node.
        name: The name of the file set.
        copy: The id of the backup.
        receiver: The process that reads the backup on its standard input.
        errors: The file to which the receiver's standard error goes, or None if it goes to a pipe.
    """
    sender = pipe(source, f"{BACKUP_PROGRAM} files-give {name} {copy}", stdin=subprocess.DEVNULL)
    copying = Thread(target=forward, args=(sender, receiver), daemon=True)
    copying.start()
    # A receiver that refuses the files exits before the sender, which may still be waiting for the repository.
    receiver.wait()
    copying.join(END_SECONDS)
    if copying.is_alive():
        sender.kill()
    if receiver.returncode:
        if errors:
            errors.seek(0)
        output = errors or receiver.stderr
        raise not_restored(source, copy, output.read() if output else b"")
    if sender.wait():
        raise not_restored(source, copy, sender.stderr.read() if sender.stderr else b"")


def forward(sender: "subprocess.Popen[bytes]", receiver: "subprocess.Popen[bytes]") -> None:
    """Copy the output of a process to another one, until one of them ends."""
    assert sender.stdout
    assert receiver.stdin
    with suppress(BrokenPipeError):
        while chunk := sender.stdout.read(1 << 20):
            receiver.stdin.write(chunk)
        receiver.stdin.close()


def not_restored(source: Host, copy: str, output: bytes) -> ClusterError:
    """Return the error for a failed restore. The reason is the last line of `output` (a process's stderr)."""
    why = output.decode(errors="replace").strip().split("\n")[-1]
    return ClusterError(
        f"{copy} could not be restored", where=source.name, why=why, hint="existing files were not changed"
    )


def restore_in_place(
    workspace: Workspace, name: str, request: RestoreRequest, yes: bool, *, absent: bool = False
) -> RestoreResult:
    """Restore files to their original paths on all their nodes. Existing files are moved aside.

    If the file set has snapshots of a service, the service is stopped while its files are replaced. An interrupted
    restore is continued. With `absent`, only missing paths are restored, and snapshots are restored only if the
    service has no data. Raises ClusterError: exit 2 without confirmation, 1 if a node fails.
    """
    source, files = source_node(workspace, request), file_set(workspace, name)
    backups = selected_backups(workspace, source, name, request)
    if isinstance(files, Snapshots):
        backups = dict.fromkeys(files.nodes, *backups.values())
    hosts = [workspace.host(node) for node in files.nodes if node in backups]
    result: dict[str, Any] = {"copies": backups, "nodes": [host.name for host in hosts]}
    if request.dry:
        return RestoreResult(name, source.name, True, result)
    if absent and isinstance(files, Snapshots) and any(run_step(host, "count", name)["entries"] for host in hosts):
        return RestoreResult(name, source.name, False, {**result, "nodes": []})
    paths = ", ".join(files.paths)
    stake = (
        f"{paths} on {', '.join(result['nodes'])} will be replaced from the backup; existing files are moved aside"
    )
    confirm_name(name, stake, yes)
    arguments = {"database": name, "to": "cluster", "backup": request.backup, "node": source.name}
    selection = f"{name} absent" if absent and not isinstance(files, Snapshots) else name
    with recorded(workspace, "restore", ["bring", "exchange"], arguments=arguments, plain=request.plain) as run:
        with run.stage("bring", f"Copy the files of {name} to their nodes"):
            for host in hosts:
                send(source, host, name, backups[host.name], selection)
        with run.stage("exchange", f"Replace the files of {name}"), stopped(hosts, files):
            results = {host.name: run_step(host, "put", selection) for host in hosts}
    result["aside"] = {node: result_of_node["aside"] for node, result_of_node in results.items()}
    return RestoreResult(name, source.name, False, result)


def send(source: Host, host: Host, name: str, copy: str, selection: str) -> None:
    """Send a backup to a node, unless the node already has it from an interrupted restore."""
    state = run_step(host, "look", name)
    if not (state["aside"] and state["coming"]):
        receiver = pipe(host, f"{EXCHANGE_PROGRAM} receive {selection}", stdin=subprocess.PIPE)
        stream_backup(source, name, copy, receiver)


def undo(workspace: Workspace, name: str, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Put back the files from before a restore. The restored files are moved aside."""
    confirm_name(
        name, f"{name} returns to the files from before the restore; the restored files are moved aside", yes
    )
    return run_on_all(workspace, name, request, "undo", f"Put back the previous files of {name}")


def delete_previous(workspace: Workspace, name: str, request: RestoreRequest, yes: bool) -> RestoreResult:
    """Delete the files that were moved aside."""
    confirm_name(name, f"the previous files of {name} will be permanently deleted", yes)
    return run_on_all(workspace, name, request, "forget", f"Delete the previous files of {name}")


def run_on_all(workspace: Workspace, name: str, request: RestoreRequest, step: str, title: str) -> RestoreResult:
    """Run a step on every node that has these files. For `undo`, their service is stopped meanwhile."""
    files = file_set(workspace, name)
    hosts = [workspace.host(node) for node in files.nodes]
    arguments = {"database": name, "step": step}
    with (
        recorded(workspace, "restore", [step], arguments=arguments, plain=request.plain) as run,
        run.stage(step, title),
        stopped(hosts, files) if step == "undo" else nullcontext(),
    ):
        results = {host.name: run_step(host, step, name) for host in hosts}
    return RestoreResult(name, "", False, {"nodes": results})


def run_step(host: Host, step: str, name: str) -> dict[str, Any]:
    """Run a step on a node, and return its answer. Raises ClusterError if it fails."""
    answer = ssh.run(host, f"{EXCHANGE_PROGRAM} {step} {name}", timeout=STEP_SECONDS)
    hint = "fix it, and run the same command again"
    hint += f"; to undo the restore: cluster restore {name} --undo" if step in ("receive", "put") else ""
    return step_result(answer, f"{host.name}: step {step} failed", f"files {name}", hint)
