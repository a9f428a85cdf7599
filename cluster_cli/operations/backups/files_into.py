"""`cluster restore NAME --into`: restore files or objects to a directory on this machine."""

import shutil
import subprocess
from pathlib import Path
from tempfile import TemporaryFile

from cluster_cli.base.files import sync_directory
from cluster_cli.base.paths import private_directory
from cluster_cli.operations.backups.bundle import refuse_not_empty
from cluster_cli.operations.backups.file_selection import selected_backups
from cluster_cli.operations.backups.file_steps import stream_backup
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult, source_node
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run

UNPACK_COMMAND = ["tar", "--extract", "--no-same-owner", "--no-same-permissions"]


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
