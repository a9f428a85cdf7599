"""Detect that a copy (a delayed replica on a standby) and its Galera group no longer have the same writes.

After a crash of all its nodes, a group can have writes that no copy receives, or lack writes that a copy has. The
group then lets its sequence numbers jump (galera/numbering.py). Replication would continue across the jump without
an error. The files of this module are in the data directory, so a new copy begins without them.
"""

from collections.abc import Iterable
from pathlib import Path

from cluster_node.base.files import write_atomically
from cluster_node.mysql import positions
from cluster_node.standby.settings import database_path

DIVERGED = "it has diverged from the database, whose history has a gap"


def record_positions(name: str, applied: str, later: Iterable[str]) -> None:
    """Record the copy's position, or that the copy has diverged if the numbers jump after its previous position.

    `later` has the position that the copy has received, and those of the database's nodes.
    """
    if has_diverged(name):
        return
    path = Path(database_path(name, "data", "cluster-position"))
    recorded = path.read_text(encoding="utf-8") if path.exists() else ""
    before = recorded or applied
    if before and any(positions.skips_writes(position, before) for position in (applied, *later)):
        write_atomically(diverged_file(name), before, 0o600)
    elif applied != recorded:
        write_atomically(path, applied, 0o600)


def has_diverged(name: str) -> bool:
    """Return whether a copy has diverged from its database."""
    return diverged_file(name).exists()


def diverged_file(name: str) -> Path:
    """Return the file that marks a copy as diverged. It holds the last position known to be before the jump."""
    return Path(database_path(name, "data", "cluster-diverged"))
