"""Save MariaDB's relay log, and apply it without the replication threads."""

import os
import shutil
import subprocess
from collections.abc import Sequence

from cluster_node.replication import paths

CLIENT = ("mariadb", "--no-defaults", "--skip-ssl", "--binary-mode")


def files() -> list[str]:
    """Return the files of the relay log, in order."""
    try:
        with open(os.path.join(paths.DATA, "relay.index"), encoding="utf-8") as handle:
            names = [os.path.join(paths.DATA, line.strip()) for line in handle if line.strip()]
    except FileNotFoundError:
        return []
    return [name for name in names if os.path.exists(name)]


def apply(position: str, names: Sequence[str]) -> str:
    """Apply relay logs from a position on, each transaction with its own GTID. Return the errors."""
    if not names or not position:
        return ""
    read = ["mariadb-binlog", f"--start-position={position}", *names]
    with subprocess.Popen(read, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as source:
        assert source.stdout
        assert source.stderr
        done = subprocess.run(CLIENT, stdin=source.stdout, capture_output=True, text=True, check=False)
        source.stdout.close()
        errors = source.stderr.read().decode(errors="replace").strip()  # the last transaction may be incomplete
    return f"{done.stderr.strip()} {errors}".strip()


def saved_folder() -> str:
    """Return the directory with a copy of the relay log."""
    return os.path.join(paths.aside(), "relay")


def saved_files() -> list[str]:
    """Return the files of the saved relay log, in order."""
    names = sorted(os.listdir(saved_folder())) if os.path.isdir(saved_folder()) else []
    return [os.path.join(saved_folder(), name) for name in names]


def save() -> None:
    """Save the relay log as hard links, which survive when the server deletes the original files.

    An existing saved relay log is kept: it holds changes that the replica still has to fetch.
    """
    if os.path.isdir(saved_folder()):
        return
    draft = f"{saved_folder()}.new"
    shutil.rmtree(draft, ignore_errors=True)
    os.makedirs(draft, mode=0o700)
    for name in files():
        os.link(name, os.path.join(draft, os.path.basename(name)))
    os.rename(draft, saved_folder())
