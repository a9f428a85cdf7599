"""The data directory of the server, and the files that record the state of replication."""

import os

from cluster_node.base import replication
from cluster_node.base.errors import RefusedError

DATA = "/var/lib/mysql"
RUN = "/run/cluster"
COPY_LOCK = "copy.lock"  # a file in RUN; it is locked while the node receives a copy
# This file exists while an operator has stopped this node from applying changes. The hold survives a restart.
HELD = "/var/lib/cluster/replication-held"
NO_REPLICATION = replication.NO_REPLICATION


def incomplete_copy_file() -> str:
    """Return the marker file of an unfinished copy. It exists until the server replicates with the copied data."""
    return os.path.join(DATA, "cluster-copy.json")


def aside() -> str:
    """Return the directory for replaced data if the data directory is a mount point. The server ignores it."""
    return os.path.join(DATA, "cluster-aside")


def aside_by_restore() -> str:
    """Return the directory in which a MySQL restore keeps the previous data (role backup_source)."""
    return os.path.join(DATA, ".cluster-aside")


def is_empty() -> bool:
    """Return whether the data directory lacks the system schema, so that no server could start from it."""
    return not os.path.isdir(os.path.join(DATA, "mysql"))


def is_held() -> bool:
    """Return whether an operator stopped this node from applying changes."""
    return os.path.exists(HELD)


def is_replication_blocked() -> bool:
    """Return whether replication must not resume: the node is being promoted or restored."""
    return os.path.exists(NO_REPLICATION)


def refuse_if_held(node: str) -> None:
    """Raise RefusedError if an operator stopped this node from applying changes."""
    if is_held():
        raise RefusedError(f"it is held. Next: cluster db release {node}")
