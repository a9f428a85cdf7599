"""Save MariaDB's relay log, and apply it without the replication threads."""

import os
import shutil
import subprocess
from collections.abc import Sequence

from cluster_node.replication import paths

CLIENT_COMMAND = ("mariadb", "--no-defaults", "--skip-ssl", "--binary-mode")


def files() -> list[str]:
    """Return the files of the relay log, in order."""
    try:
        with open(os.path.join(paths.DATA, "relay.index"), encoding="utf-8") as handle:
            names = [os.path.join(paths.DATA, line.strip()) for line in handle if line.strip()]
    except FileNotFoundError:
        return []
    return [name for name in names if os.path.exists(name)]


def apply(position: str, names: Sequence[str]) -> str:
    """Apply relay log files, starting at `position`. Each transaction keeps its GTID. Return the error output."""
    if not names or not position:
        return ""
    command = ["mariadb-binlog", f"--start-position={position}", *names]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as reader:
        assert reader.stdout
        assert reader.stderr
        result = subprocess.run(
            CLIENT_COMMAND, stdin=reader.stdout, capture_output=True, text=True, errors="replace", check=False
        )
        reader.stdout.close()
        errors = reader.stderr.read().decode(errors="replace").strip()  # the last transaction may be incomplete
    return f"{result.stderr.strip()} {errors}".strip()


def saved_folder() -> str:
    """Return the directory that holds the saved relay log."""
    return os.path.join(paths.aside_folder(), "relay")


def saved_files() -> list[str]:
    """Return the files of the saved relay log, in order."""
    names = sorted(os.listdir(saved_folder())) if os.path.isdir(saved_folder()) else []
    return [os.path.join(saved_folder(), name) for name in names]


def save() -> None:
    """Save the relay log as hard links, which survive when the server deletes the original files.

    If a saved relay log already exists, do nothing. That log is still needed, because the replica has not yet
    received its changes from the source a second time.
    """
    if os.path.isdir(saved_folder()):
        return
    temp_folder = f"{saved_folder()}.new"
    shutil.rmtree(temp_folder, ignore_errors=True)
    os.makedirs(temp_folder, mode=0o700)
    for name in files():
        os.link(name, os.path.join(temp_folder, os.path.basename(name)))
    os.rename(temp_folder, saved_folder())
