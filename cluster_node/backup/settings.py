"""Load this backup node's settings, and define the program's directories and locks."""

import os
from collections.abc import Mapping
from contextlib import AbstractContextManager
from typing import Any

from cluster_node.base import locks
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/backup.json"
DATA_DIR = "/var/lib/cluster-backup"
SCRATCH_DIR, LOCKS_DIR, REQUESTS_DIR = f"{DATA_DIR}/scratch", f"{DATA_DIR}/locks", f"{DATA_DIR}/requests"

Settings = Mapping[str, Any]
Database = Mapping[str, Any]  # the settings of one database
FileSet = Mapping[str, Any]  # the settings of a file set: paths that are backed up on some nodes


def load() -> Settings:
    """Return the settings written by the role `backup`."""
    settings: Settings = read_json(SETTINGS_FILE)
    return settings


def get_database(settings: Settings, name: str) -> Database:
    """Return the settings of a database. Raises RefusedError if this node does not back it up."""
    return find_by_name(settings["databases"], name, "database")


def get_file_set(settings: Settings, name: str) -> FileSet:
    """Return the settings of a file set. Raises RefusedError if this node does not back it up."""
    return find_by_name(settings["sets"], name, "file set")


def find_by_name(rows: list[Mapping[str, Any]], name: str, kind: str) -> Mapping[str, Any]:
    """Return the row with this name. Raises RefusedError if there is none."""
    by_name = {row["name"]: row for row in rows}
    if name not in by_name:
        raise RefusedError(
            f'this node does not back up a {kind} "{name}"; it backs up: {", ".join(by_name) or "none"}'
        )
    return by_name[name]


def hold_lock(name: str, *, shared: bool = False, wait: bool = True) -> AbstractContextManager[None]:
    """Hold one of this program's locks. Raises BusyError if another process holds it and `wait` is false."""
    return locks.hold_lock(os.path.join(LOCKS_DIR, name), shared=shared, wait=wait)
