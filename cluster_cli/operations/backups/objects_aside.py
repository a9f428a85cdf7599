"""Objects cannot be renamed. So before a restore or its undo replaces them, they are backed up."""

import subprocess
from collections.abc import Iterator
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import backup_nodes, list_backups, run_unit
from cluster_cli.control.database.exchange import start_piped
from cluster_cli.operations.backups.file_selection import (
    current_nodes,
)
from cluster_cli.operations.backups.file_steps import EXCHANGE_PROGRAM, run_step, stream_backup
from cluster_cli.operations.backups.restoring import RestoreResult
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run, record_run
from cluster_node.base.restore_suffixes import PREVIOUS, UNDONE

COMMANDS = {PREVIOUS: "files-before", UNDONE: "files-undone"}


def kept(workspace: Workspace, name: str, *suffixes: str) -> Iterator[tuple[Host, dict[str, Any]]]:
    """Yield the backups of these kinds, each with its backup node."""
    for node, reply in list_backups(backup_nodes(workspace)).items():
        rows = (row for row in reply["backups"] if row["files"] in [name + suffix for suffix in suffixes])
        yield from ((workspace.host(node), row) for row in rows)


def is_interrupted(node: Host, name: str) -> bool:
    """Return whether a node has begun to write objects, and has not finished."""
    return bool(run_step(node, "look", name)["coming"])


def refuse_if_kept(workspace: Workspace, name: str, node: Host) -> None:
    """Raise ClusterError if a backup from an earlier restore exists, unless that restore is being continued."""
    for host, row in kept(workspace, name, UNDONE, *(() if is_interrupted(node, name) else (PREVIOUS,))):
        raise ClusterError(
            f"the objects from before the last restore of {name} are still kept",
            where=f"{row['id']} on {host.name}",
            hint="first use --undo or --delete-previous",
        )


def previous(workspace: Workspace, name: str, node: Host) -> tuple[Host, str]:
    """Return the backup node and the id of the backup from before a restore. Raises ClusterError."""
    if not is_interrupted(node, name) and any(kept(workspace, name, UNDONE)):
        raise ClusterError(f"the restore of {name} is already undone", hint="next, use --delete-previous")
    for host, row in kept(workspace, name, PREVIOUS):
        return host, row["id"]
    raise ClusterError(f"no restore of {name} can be undone", why="no backup node has its previous objects")


def undo(workspace: Workspace, name: str) -> RestoreResult:
    """Restore the backup that was made before a restore. The present objects are backed up first."""
    node = workspace.host(*current_nodes(workspace, name))
    source, backup_id = previous(workspace, name, node)
    with (
        record_run(workspace, "restore", ["undo"], arguments={"database": name, "step": "undo"}) as run,
        run.stage("undo", f"Put back the previous objects of {name}"),
    ):
        kept_at = keep(run, source, name, UNDONE)
        receiver = start_piped(node, f"{EXCHANGE_PROGRAM} receive {name}", stdin=subprocess.PIPE)
        stream_backup(source, name + PREVIOUS, backup_id, receiver)
        state = run_step(node, "put", f"{name} {kept_at}")
    return RestoreResult(name, "", False, {"nodes": {node.name: state}})


def keep_previous(run: Run, source: Host, node: Host, name: str, *, unless_empty: bool) -> float:
    """Back up the objects before a restore. Return the time of that backup, or 0 if none was needed."""
    return (
        0 if unless_empty and not run_step(node, "count", name)["entries"] else keep(run, source, name, PREVIOUS)
    )


def keep(run: Run, source: Host, name: str, suffix: str) -> float:
    """Back up the present objects, unless an interrupted run did. Return the time of that backup."""
    earlier = [row["at"] for _, row in kept(run.workspace, name, suffix)]
    stage = "bring" if suffix == PREVIOUS else "undo"
    return float(earlier[0] if earlier else run_job(run, stage, source, COMMANDS[suffix], name)["at"])


def forget(run: Run, name: str) -> None:
    """Delete the backups that `keep` made."""
    for host in {host.name: host for host, _ in kept(run.workspace, name, PREVIOUS, UNDONE)}.values():
        run_job(run, "forget", host, "files-forget", name)


def run_job(run: Run, stage: str, host: Host, command: str, name: str) -> dict[str, Any]:
    """Run a job on a backup node, and return its result. Raises ClusterError."""
    outcome = run_unit(host, command, name, lambda node, text: run.emit(Step(stage, text, node)))
    if not outcome["ok"]:
        hint = "no object was changed; fix the cause, and run the same command again"
        raise ClusterError(f"{command} of {name} failed", where=host.name, why=outcome["why"], hint=hint)
    result: dict[str, Any] = outcome["result"]
    return result
