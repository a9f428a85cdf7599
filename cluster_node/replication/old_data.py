"""Inspect the old data that a full copy is about to replace."""

import glob
import os
import time

from cluster_node.replication import paths
from cluster_node.replication.state import node_state

RESERVED_BYTES = 256 << 20  # bytes that stay free for the server during a copy


def is_disposable() -> bool:
    """Return whether the old data can be deleted, because it has no user data or is an incomplete copy."""
    if os.path.exists(paths.incomplete_copy_file()):
        return True
    if paths.is_empty():  # the system schema is missing, but other tables might remain, and those must be kept
        return not glob.glob(os.path.join(paths.DATA, "*", "*.ibd"))
    state = node_state()
    return bool(state["running"] and state["blank"])


def new_folder() -> str:
    """Return a new path next to the data directory, to which the old data can be moved."""
    return f"{paths.DATA}.before-{time.strftime('%Y%m%dT%H%M%S')}"


def directory_size(folder: str) -> int:
    """Return the bytes in all files below a directory. Data that a copy or a restore moved aside is skipped."""
    total = 0
    for parent, folders, names in os.walk(folder):
        folders[:] = [
            name
            for name in folders
            if os.path.join(parent, name) not in (paths.aside_folder(), paths.restore_aside_folder())
        ]
        for name in names:
            try:
                total += os.stat(os.path.join(parent, name)).st_size
            except FileNotFoundError:
                continue  # a temporary file that has just been deleted
    return total
