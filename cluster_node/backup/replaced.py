"""Detect that a new, empty database has replaced the backed-up one, for example after the loss of all nodes.

A "history" is a series of backups that continue each other, and a "mark" is the repository entry that separates
two histories (see histories.py). Backups of the new database must not be added to the earlier history, because
that history's binary logs belong to other data.
"""

import time
from collections.abc import Mapping, Sequence
from functools import reduce

from cluster_node.backup.backup import BINLOGS, COPY_KINDS, RESTORED, Backup
from cluster_node.backup.catalogue import copy_before, replay_start
from cluster_node.backup.histories import backups_in_history, history_at, select_backups
from cluster_node.base.copy_source import CopySource
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import State, usable_sources

MAX_LAG_SECONDS = 600  # a usable node never lags by more than this


class ReplacedError(RefusedError):
    """The database does not have the data of its earlier backups."""


def refuse_if_replaced(nodes: Mapping[CopySource, State], backups: Sequence[Backup], name: str) -> None:
    """Raise ReplacedError if the database was replaced (see is_replaced)."""
    if is_replaced(nodes, backups, name):
        raise ReplacedError(f"{name} does not have the data of its earlier backups")


def is_replaced(nodes: Mapping[CopySource, State], backups: Sequence[Backup], name: str) -> bool:
    """Return whether even the up-to-date nodes lack the transactions of the current history."""
    goal = settled_position(backups, name, time.time() - MAX_LAG_SECONDS)
    node_positions = [state["position"] for state in nodes.values()]
    return bool(goal and usable_sources(nodes)) and not any(
        positions.reaches(position, goal) for position in node_positions
    )


def settled_position(backups: Sequence[Backup], name: str, until: float) -> str:
    """Return the position that the backups of the current history had reached at the time `until`.

    The result is empty if there was no backup of the data files yet.

    For MySQL, binary logs are ignored, because a failover can lose transactions that were already downloaded.
    MySQL never reuses the GTIDs of lost transactions, so no node would ever reach the position of those logs. If
    the logs counted, the database would wrongly appear to have been replaced.
    """
    current = [
        backup
        for backup in backups_in_history(backups, name, history_at(backups, name))
        if backup.at + backup.seconds <= until
    ]
    copy_positions = [replay_start(backup) for backup in select_backups(current, name, *COPY_KINDS)]
    if not copy_positions or positions.is_gtid_set(*copy_positions):
        return copy_positions[-1] if copy_positions else ""
    return reduce(
        positions.merge, [*copy_positions, *(backup.position for backup in select_backups(current, name, BINLOGS))]
    )


def refuse_if_ambiguous(backups: Sequence[Backup], name: str, since: float) -> None:
    """Raise RefusedError if a request to restore the latest state is ambiguous.

    After a database was replaced, such a request could mean either the new database or the old database. A
    replacement that happened before the Unix time `since` is ignored.
    """
    marks = select_backups(backups, name, RESTORED)
    if marks and marks[-1].replaced and marks[-1].at >= since:
        raise RefusedError(f"{name} was replaced by a new database. {restore_instructions(backups, marks[-1])}")


def restore_instructions(backups: Sequence[Backup], mark: Backup) -> str:
    """Return instructions for restoring the data from before a mark, or from after it."""
    end = last_point_before(backups, mark)
    return (
        f"To restore the earlier data: cluster restore {mark.database} --to cluster --at {end}. "
        "To restore the new database, use --at with the current time"
    )


def last_point_before(backups: Sequence[Backup], mark: Backup) -> str:
    """Return the last point in the history that a mark ends, as a value for `cluster restore --at`.

    The result is normally a GTID position. If the new database has reused the same GTIDs, the result is a time.
    """
    name = mark.database
    earlier = backups_in_history(backups, name, mark.history)
    last = (select_backups(earlier, name, BINLOGS) or earlier)[-1:]
    if last and copy_before(backups, name, position=last[0].position).history == mark.history:
        return last[0].position
    return time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(mark.until))
