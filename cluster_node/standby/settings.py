"""The settings that role standby writes, and the files of each database."""

import os
from collections.abc import Mapping
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/standby.json"
COPIES = "/var/lib/cluster-standby"
RUN = "/run/cluster"
Settings = Mapping[str, Any]  # port, certificate, authority, user, databases
Database = Mapping[str, Any]  # name, nodes, port, domain, delay, passwords


def read_settings() -> Settings:
    """Return the settings of this node."""
    settings: Settings = read_json(SETTINGS_FILE)
    return settings


def database(settings: Settings, name: str) -> Database:
    """Return the settings of one database. Raises RefusedError if this node has no copy of it."""
    databases: dict[str, Database] = {each["name"]: each for each in settings["databases"]}
    if name not in databases:
        raise RefusedError(f'this node has no copy of "{name}"; it has: {", ".join(databases) or "no database"}')
    return databases[name]


def path_of(name: str, *parts: str) -> str:
    """Return a path in the directory of a database."""
    return os.path.join(COPIES, name, *parts)


def data_directory(name: str) -> str:
    """Return the data directory of a copy."""
    return path_of(name, "data")


def new_copy_file(name: str) -> str:
    """Return the file that exists until a copy replicates for the first time. It contains the copy's position."""
    return path_of(name, "data", "cluster-copy.json")


def hold_file(name: str) -> str:
    """Return the file that exists while an operator stops a copy from applying changes."""
    return path_of(name, "held")


def is_held(name: str) -> bool:
    """Return whether an operator stopped a copy from applying changes."""
    return os.path.exists(hold_file(name))


def has_copy(name: str) -> bool:
    """Return whether there is a copy."""
    return os.path.isdir(path_of(name, "data", "mysql"))
