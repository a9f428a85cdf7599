"""Locate the server's data directory and the marker files that record the state of replication."""

import os

from cluster_node.base import replication
from cluster_node.base.errors import RefusedError

DATA = "/var/lib/mysql"
RUN = "/run/cluster"
COPY_LOCK = "copy.lock"  # a file in RUN; it is locked while the node receives a copy
# This file exists while this node is on hold, which means that an operator has stopped the node from applying
# changes. The file is not in RUN, so that the hold survives a reboot.
HELD = "/var/lib/cluster/replication-held"
NO_REPLICATION = replication.NO_REPLICATION_FILE


def incomplete_copy_file() -> str:
    """Return the marker file of an unfinished copy. The file exists until replication starts after the copy."""
    return os.path.join(DATA, "cluster-copy.json")


def aside_folder() -> str:
    """Return where replaced data goes if the data directory is a mount point. The server ignores this folder."""
    return os.path.join(DATA, "cluster-aside")


def restore_aside_folder() -> str:
    """Return the directory in which a MySQL restore keeps the previous data (role backup_source)."""
    return os.path.join(DATA, ".cluster-aside")


def is_empty() -> bool:
    """Return whether the data directory lacks the system schema, without which a server cannot start."""
    return not os.path.isdir(os.path.join(DATA, "mysql"))


def is_held() -> bool:
    """Return whether an operator has put this node on hold."""
    return os.path.exists(HELD)


def is_replication_blocked() -> bool:
    """Return whether replication must not resume, because the node is being promoted or restored."""
    return os.path.exists(NO_REPLICATION)


def refuse_if_held(node: str) -> None:
    """Raise RefusedError if an operator has put this node on hold."""
    if is_held():
        raise RefusedError(f"this node's replication is on hold. Next: cluster db release {node}")
