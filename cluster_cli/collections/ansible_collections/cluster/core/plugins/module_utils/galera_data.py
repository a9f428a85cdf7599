"""Measure the data directory of a Galera node, move its data aside, and restore it."""

import contextlib
import glob
import os
import shutil
import time
from collections.abc import Callable
from typing import Any

from ansible_collections.cluster.core.plugins.module_utils.mounts import is_mount_point

DATA = "/var/lib/mysql"
OLD_DATA_FOLDER = "cluster-aside"  # directory for old data if the data directory is a mount point
NOT_MOVED = {OLD_DATA_FOLDER, "lost+found"}
# A node treats its data as complete only if the data directory has these entries. They are moved out first and
# moved back last, so that half-moved data never looks complete.
MARKERS = {"mysql", "grastate.dat"}


def data_megabytes() -> int:
    """Return the size of the data directory in MiB."""
    size = 0
    for folder, _, names in os.walk(DATA):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # a temporary file
                size += os.stat(os.path.join(folder, name)).st_blocks * 512
    return size >> 20


def has_orphaned_tables() -> bool:
    """Return whether the data directory has tables but no system tables.

    A state transfer to this node would delete such tables. Leftovers of an interrupted state transfer do not
    count.
    """
    is_expected = any(os.path.exists(os.path.join(DATA, name)) for name in ("mysql", "sst_in_progress"))
    return not is_expected and bool(glob.glob(os.path.join(DATA, "*", "*.ibd")))


def set_aside() -> str:
    """Rename the data directory and create an empty one. Return the new path of the old data.

    A mount point cannot be renamed, so its content is moved to a directory inside it. Servers and state transfers
    ignore the inner directory (ignore_db_dirs and cpat in the configuration).
    """
    data, timestamp = os.path.realpath(DATA), time.strftime("%Y%m%dT%H%M%S")
    if not is_mount_point(data):
        old_data_path = f"{data}.before-{timestamp}"
        os.rename(data, old_data_path)
        os.mkdir(data)
        shutil.copystat(old_data_path, data)
        shutil.chown(data, "mysql", "mysql")
        return old_data_path
    old_data_path = os.path.join(data, OLD_DATA_FOLDER, f"before-{timestamp}")
    os.makedirs(old_data_path, mode=0o700)
    move_content(data, old_data_path, order=lambda name: name not in MARKERS)
    return old_data_path


def restore_data(old_data_path: str) -> None:
    """Restore data that was set aside. Any data that a server created in the meantime is deleted."""
    data = os.path.realpath(DATA)
    if not is_mount_point(data):
        shutil.rmtree(data)
        os.rename(old_data_path, data)
        return
    for name in set(os.listdir(data)) - NOT_MOVED:
        path = os.path.join(data, name)
        shutil.rmtree(path) if os.path.isdir(path) and not os.path.islink(path) else os.unlink(path)
    move_content(old_data_path, data, order=lambda name: name in MARKERS)
    os.rmdir(old_data_path)


def move_content(source: str, target: str, order: Callable[[str], Any]) -> None:
    """Move all data to another directory on the same file system. `order` is the sort key for the names."""
    for name in sorted(set(os.listdir(source)) - NOT_MOVED, key=order):
        os.rename(os.path.join(source, name), os.path.join(target, name))
