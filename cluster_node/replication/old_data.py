"""The data that a copy replaces."""

import glob
import os
import time

from cluster_node.replication import paths
from cluster_node.replication.state import node_state

RESERVE = 256 << 20  # bytes that stay free for the server during a copy


def is_disposable() -> bool:
    """Return whether the node holds no data of a database, or only an incomplete copy."""
    if os.path.exists(paths.incomplete_copy_file()):
        return True
    if paths.is_empty():  # the system schema is missing, but any remaining tables could still be needed
        return not glob.glob(os.path.join(paths.DATA, "*", "*.ibd"))
    state = node_state()
    return bool(state["running"] and state["blank"])


def new_folder() -> str:
    """Return a new path next to the data directory, to which the old data can be moved."""
    return f"{paths.DATA}.before-{time.strftime('%Y%m%dT%H%M%S')}"


def size(folder: str) -> int:
    """Return the size of all files in a directory in bytes, without replaced data."""
    count = 0
    for parent, folders, names in os.walk(folder):
        folders[:] = [
            name for name in folders if os.path.join(parent, name) not in (paths.aside(), paths.aside_by_restore())
        ]
        for name in names:
            try:
                count += os.stat(os.path.join(parent, name)).st_size
            except FileNotFoundError:
                continue  # a temporary file
    return count
