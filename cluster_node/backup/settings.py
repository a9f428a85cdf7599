"""The settings of this backup node, and the directories of the program."""

import os
from collections.abc import Mapping
from contextlib import AbstractContextManager
from typing import Any

from cluster_node.base import locks
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/backup.json"
PROGRAM_DATA = "/var/lib/cluster-backup"
SCRATCH, LOCKS, REQUESTS = f"{PROGRAM_DATA}/scratch", f"{PROGRAM_DATA}/locks", f"{PROGRAM_DATA}/requests"

Settings = Mapping[str, Any]
Database = Mapping[str, Any]  # the settings of one database
FileSet = Mapping[str, Any]  # the settings of a file set: paths that are backed up on some nodes


def load() -> Settings:
    """Return the settings written by the role `backup`."""
    settings: Settings = read_json(SETTINGS_FILE)
    return settings


def database(settings: Settings, name: str) -> Database:
    """Return the settings of a database. Raises RefusedError if this node does not back it up."""
    return named(settings["databases"], name, "database")


def file_set(settings: Settings, name: str) -> FileSet:
    """Return the settings of a file set. Raises RefusedError if this node does not back it up."""
    return named(settings["sets"], name, "file set")


def named(rows: list[Mapping[str, Any]], name: str, kind: str) -> Mapping[str, Any]:
    """Return the row with this name. Raises RefusedError if there is none."""
    by_name = {row["name"]: row for row in rows}
    if name not in by_name:
        raise RefusedError(
            f'this node does not back up a {kind} "{name}"; it backs up: {", ".join(by_name) or "none"}'
        )
    return by_name[name]


def held(name: str, *, shared: bool = False, wait: bool = True) -> AbstractContextManager[None]:
    """Hold a lock of this program. Raises BusyError if another process has it and `wait` is false."""
    return locks.held(os.path.join(LOCKS, name), shared=shared, wait=wait)
