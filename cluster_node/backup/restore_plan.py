"""Select the backups for a restore.

A "copy" is a full or incremental backup of a database's data files. A "history" is a series of backups that
continue each other (see histories.py).
"""

import time
from calendar import timegm
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from cluster_node.backup import results, shared_position
from cluster_node.backup.backup import BINLOGS, COPY_KINDS, Backup
from cluster_node.backup.catalogue import Backups, binlogs_after, copy_before, copy_chain, replay_start
from cluster_node.backup.histories import backups_in_history, ending_mark, select_backups
from cluster_node.backup.settings import Database
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions

TIME_FORMAT = "%Y-%m-%d %H:%M:%S"

# A restore request. Each key can be empty or missing:
#   at: The time in UTC to restore to.
#   gtid: The GTID position to restore to.
#   backup: The id of the copy to restore.
#   seat: Whether only one node is restored. After the restore, that node replicates from the other nodes.
#   group: The UUID of the new Galera group.
#   sequence: The GTID sequence number after which the new Galera group continues.
Request = Mapping[str, Any]


@dataclass(frozen=True)
class Plan:
    """The backups that a restore uses, and the point at which the restore stops.

    Attributes:
        copies: A full copy and its incremental copies.
        logs: The binary logs to apply.
        goal: The GTID position at which to stop, or "" for no limit.
        stop: The time in UTC at which to stop, or "" for no limit.
    """

    copies: list[Backup]
    logs: list[Backup]
    goal: str
    stop: str


def choose_plan(database: Database, backups: Backups, request: Request) -> Plan:
    """Return the plan for a restore request.

    Raises BrokenBackupError if a backup is missing, and RefusedError if the binary logs end before the requested
    time.
    """
    name, goal, stop = database["name"], request.get("gtid", ""), request.get("at", "")
    timestamp = timegm(time.strptime(stop, TIME_FORMAT)) if stop else None
    if backup_id := request.get("backup"):
        copy = next(
            (backup for backup in select_backups(backups, name, *COPY_KINDS) if backup.id == backup_id), None
        )
        if copy is None:
            raise RefusedError(f"there is no copy {backup_id}; to list the backups, run: cluster backups {name}")
        refuse_later_copy(copy, timestamp, goal)
    else:
        copy = copy_before(backups, name, timestamp=timestamp, position=goal)
    copies = copy_chain(backups, copy)
    if request.get("seat"):
        shared_position.refuse_earlier_history(backups, copy)
    elif backup_id and not goal and not stop:
        return Plan(copies, [], copy.position, stop)
    logs = binlogs_after(backups, name, replay_start(copy), goal, copy.history, timestamp)
    if timestamp is not None:
        check_time_reachable(backups, copy, logs, timestamp)
    return Plan(copies, logs, goal, stop)


def refuse_later_copy(copy: Backup, timestamp: float | None, goal: str) -> None:
    """Raise RefusedError if a copy is newer than the restore target, because a restore cannot undo changes."""
    is_later = goal and positions.reaches(copy.position, goal) and not positions.reaches(goal, copy.position)
    if is_later or (timestamp is not None and copy.at + copy.seconds > timestamp):
        raise RefusedError(f"{copy.id} is newer than the restore target; choose an earlier copy, or omit --backup")


def count_later_logs(backups: Backups, plan: Plan, request: Request) -> int:
    """Return how many backups of binary logs the restore skips although they are newer than the restored copy.

    These backups are counted only if the request names a copy and no other target. Otherwise the result is 0.
    """
    if not request.get("backup") or any(request.get(key) for key in ("at", "gtid", "seat")):
        return 0
    copy = plan.copies[-1]
    logs = select_backups(backups_in_history(backups, copy.database, copy.history), copy.database, BINLOGS)
    return sum(not positions.reaches(copy.position, backup.position) for backup in logs)


def check_time_reachable(backups: Backups, copy: Backup, logs: Backups, timestamp: float) -> None:
    """Raise RefusedError if `timestamp` is after the end of the copy's history, or after the last log download."""
    name, end = copy.database, ending_mark(backups, copy.database, copy.history)
    if end and timestamp > end.at:
        raise RefusedError(f"the history of {copy.id} ends with {end.id}, when {name} was restored")
    reached = max([item.at for item in logs] + [end.until if end else results.fetched_until(name)])
    if timestamp > reached:
        last, requested = (time.strftime(TIME_FORMAT, time.gmtime(item)) for item in (reached, timestamp))
        raise RefusedError(f"the downloaded binary logs end at {last} UTC, before the requested time {requested}")
