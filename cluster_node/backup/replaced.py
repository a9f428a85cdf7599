"""Detect that a new, empty database has replaced the backed-up one, for example after the loss of all nodes.

Copies of the new database must not continue the earlier history, whose binary logs belong to other data.
"""

import time
from collections.abc import Mapping, Sequence
from functools import reduce

from cluster_node.backup.backup import BINLOGS, COPIES, RESTORED, Backup
from cluster_node.backup.catalogue import copy_before, replay_start
from cluster_node.backup.histories import history_at, in_history, select
from cluster_node.base.copy_source import CopySource
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import State, usable

MAX_LAG = 600  # seconds; an upper limit for the lag of a usable node


class ReplacedError(RefusedError):
    """The database does not have the data of its earlier backups."""


def refuse_replaced(nodes: Mapping[CopySource, State], backups: Sequence[Backup], name: str) -> None:
    """Raise ReplacedError if the database was replaced (see is_replaced)."""
    if is_replaced(nodes, backups, name):
        raise ReplacedError(f"{name} does not have the data of its earlier backups")


def is_replaced(nodes: Mapping[CopySource, State], backups: Sequence[Backup], name: str) -> bool:
    """Return whether even the up-to-date nodes lack the transactions of the current history."""
    goal = settled_position(backups, name, time.time() - MAX_LAG)
    reached = [state["position"] for state in nodes.values()]
    return bool(goal and usable(nodes)) and not any(positions.reaches(each, goal) for each in reached)


def settled_position(backups: Sequence[Backup], name: str, until: float) -> str:
    """Return the position that the backups of the current history had reached at the time `until`.

    The result is empty if there was no copy yet. For MySQL, only copies count, not binary logs: a failover can
    lose transactions that were already downloaded, and the database never uses their GTIDs again.
    """
    current = [
        each for each in in_history(backups, name, history_at(backups, name)) if each.at + each.seconds <= until
    ]
    copies = [replay_start(each) for each in select(current, name, *COPIES)]
    if not copies or positions.is_set(*copies):
        return copies[-1] if copies else ""
    return reduce(positions.merged, [*copies, *(each.position for each in select(current, name, BINLOGS))])


def refuse_unclear(backups: Sequence[Backup], name: str, since: float) -> None:
    """Raise RefusedError if "the latest state" could mean either the new database or the one it replaced.

    A replacement before `since` (in seconds since 1970) is ignored.
    """
    marks = select(backups, name, RESTORED)
    if marks and marks[-1].replaced and marks[-1].at >= since:
        raise RefusedError(f"{name} was replaced by a new database. {choices(backups, marks[-1])}")


def choices(backups: Sequence[Backup], mark: Backup) -> str:
    """Return instructions for restoring the data from before a mark, or from after it."""
    end = end_before(backups, mark)
    return (
        f"To restore the earlier data: cluster restore {mark.database} --to cluster --at {end}. "
        "To restore the new database, use --at with the current time"
    )


def end_before(backups: Sequence[Backup], mark: Backup) -> str:
    """Return the last point of the history that precedes a mark, for `cluster restore --at`.

    The result is a GTID position, or a time if the new database has reused the same GTIDs.
    """
    name = mark.database
    earlier = in_history(backups, name, mark.history)
    last = (select(earlier, name, BINLOGS) or earlier)[-1:]
    if last and copy_before(backups, name, position=last[0].position).history == mark.history:
        return last[0].position
    return time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(mark.until))
