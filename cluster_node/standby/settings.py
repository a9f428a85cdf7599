"""Read the settings that the role `standby` writes, and locate the files of each copy (delayed replica)."""

import os
from collections.abc import Mapping
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/standby.json"
COPIES_FOLDER = "/var/lib/cluster-standby"
RUN = "/run/cluster"
Settings = Mapping[str, Any]  # keys: port, certificate, authority, user, databases
Database = Mapping[str, Any]  # keys: name, nodes, port, domain, delay, passwords


def read_settings() -> Settings:
    """Return the settings of this node."""
    settings: Settings = read_json(SETTINGS_FILE)
    return settings


def database_settings(settings: Settings, name: str) -> Database:
    """Return the settings of one database. Raises RefusedError if this node has no copy of it."""
    databases: dict[str, Database] = {entry["name"]: entry for entry in settings["databases"]}
    if name not in databases:
        raise RefusedError(f'this node has no copy of "{name}"; it has: {", ".join(databases) or "no database"}')
    return databases[name]


def database_path(name: str, *parts: str) -> str:
    """Return a path in the directory of a database."""
    return os.path.join(COPIES_FOLDER, name, *parts)


def data_directory(name: str) -> str:
    """Return the data directory of a copy."""
    return database_path(name, "data")


def new_copy_file(name: str) -> str:
    """Return the file that exists until a copy replicates for the first time. It contains the copy's position."""
    return database_path(name, "data", "cluster-copy.json")


def hold_file(name: str) -> str:
    """Return the file that exists while an operator has stopped a copy from applying changes."""
    return database_path(name, "held")


def is_held(name: str) -> bool:
    """Return whether an operator has stopped a copy from applying changes."""
    return os.path.exists(hold_file(name))


def has_copy(name: str) -> bool:
    """Return whether this node has the data of a database."""
    return os.path.isdir(database_path(name, "data", "mysql"))
