"""Use the files of a restored database: run a server on them, send them to a node, or delete them."""

import os
import shutil
import sys
import tarfile
from typing import Any

from cluster_node.backup.engine import FULL_COPY_DIR
from cluster_node.backup.engines import get_engine
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import SCRATCH_DIR, Database, Settings
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError


def restore_directory(name: str) -> str:
    """Return the directory for a restored database. Its name ends in "-look", as it did in older versions."""
    return os.path.join(SCRATCH_DIR, f"{name}-look")


def data_directory(name: str) -> str:
    """Return the data directory of a restored database. Raises RefusedError if there is none."""
    data_dir = os.path.join(restore_directory(name), FULL_COPY_DIR)
    if not os.path.isdir(data_dir):
        raise RefusedError(f"there are no restored files of {name}: they were deleted, or not restored yet")
    return data_dir


def serve(database: Database) -> None:
    """Replace this process with a database server that runs on the restored files."""
    data_dir = data_directory(database["name"])
    command = get_engine(database).server_command(data_dir, f"{data_dir}.sock")
    os.execvp(command[0], command)


def server_files(database: Database) -> list[str]:
    """Return the names of the restored files and directories to send to a database node."""
    names = os.listdir(data_directory(database["name"]))
    return sorted(name for name in names if not name.startswith(get_engine(database).skipped_prefixes))


def describe(_settings: Settings, database: Database, _repository: Repository) -> dict[str, Any]:
    """Return the size of the restored files in bytes, and the version of this node's database server."""
    data_dir = data_directory(database["name"])
    version = run(get_engine(database).server, "--version").split()[2]
    return {
        "bytes": sum(total_size(os.path.join(data_dir, name)) for name in server_files(database)),
        "version": version,
    }


def total_size(path: str) -> int:
    """Return the size in bytes of a file, or of all files below a directory."""
    if os.path.isfile(path):
        return os.path.getsize(path)
    return sum(os.path.getsize(os.path.join(parent, name)) for parent, _, names in os.walk(path) for name in names)


def send(database: Database) -> None:
    """Write the restored files to standard output as a tar archive."""
    data_dir = data_directory(database["name"])
    with tarfile.open(fileobj=sys.stdout.buffer, mode="w|", bufsize=1 << 20) as tar:
        for name in server_files(database):
            tar.add(os.path.join(data_dir, name), name)


def discard(_settings: Settings, database: Database, _repository: Repository) -> dict[str, Any]:
    """Delete the restored files. Raises RefusedError if some remain."""
    directory = restore_directory(database["name"])
    shutil.rmtree(directory, ignore_errors=True)
    if os.path.exists(directory):
        try:
            shutil.rmtree(directory)  # this second attempt raises an error that gives the reason
        except OSError as error:
            raise RefusedError(f"{error.filename} cannot be deleted: {error.strerror}") from error
    return {}
