"""Select the backups for a restore."""

import time
from calendar import timegm
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from cluster_node.backup import results, shared_position
from cluster_node.backup.backup import BINLOGS, COPIES, Backup
from cluster_node.backup.catalogue import Backups, binlogs_after, copy_before, copy_chain, replay_start
from cluster_node.backup.histories import end_of, in_history, select
from cluster_node.backup.settings import Database
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions

UTC = "%Y-%m-%d %H:%M:%S"

# A restore request. Each key can be empty or missing:
#   at: The time in UTC to restore to.
#   gtid: The GTID position to restore to.
#   backup: The id of the copy to restore.
#   seat: Whether only one node is restored. After the restore, it replicates from the other nodes.
#   group: The UUID of the new Galera group.
#   sequence: The GTID sequence number after which the new Galera group continues.
Request = Mapping[str, Any]


@dataclass(frozen=True)
class Plan:
    """The backups that a restore uses, and where it stops.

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


def choose(database: Database, backups: Backups, request: Request) -> Plan:
    """Return the backups for a request.

    Raises BrokenError if one is missing, and RefusedError if the binary logs do not reach the requested moment.
    """
    name, goal, stop = database["name"], request.get("gtid", ""), request.get("at", "")
    moment = timegm(time.strptime(stop, UTC)) if stop else None
    if chosen := request.get("backup"):
        copy = next((each for each in select(backups, name, *COPIES) if each.id == chosen), None)
        if copy is None:
            raise RefusedError(f"there is no copy {chosen}; list them: cluster backups {name}")
        refuse_later_copy(copy, moment, goal)
    else:
        copy = copy_before(backups, name, moment=moment, position=goal)
    copies = copy_chain(backups, copy)
    if request.get("seat"):
        shared_position.refuse_earlier_history(backups, copy)
    elif chosen and not goal and not stop:
        return Plan(copies, [], copy.position, stop)
    logs = binlogs_after(backups, name, replay_start(copy), goal, copy.history, moment)
    if moment is not None:
        refuse_unreachable(backups, copy, logs, moment)
    return Plan(copies, logs, goal, stop)


def refuse_later_copy(copy: Backup, moment: float | None, goal: str) -> None:
    """Raise RefusedError if a copy is newer than the point to restore, because logs cannot be undone."""
    is_later = goal and positions.reaches(copy.position, goal) and not positions.reaches(goal, copy.position)
    if is_later or (moment is not None and copy.at + copy.seconds > moment):
        raise RefusedError(f"{copy.id} is newer than the point to restore; name an earlier copy, or omit --backup")


def later_logs(backups: Backups, plan: Plan, request: Request) -> int:
    """Return how many later backups of binary logs are left out because the request names only a copy."""
    if not request.get("backup") or any(request.get(key) for key in ("at", "gtid", "seat")):
        return 0
    copy = plan.copies[-1]
    logs = select(in_history(backups, copy.database, copy.history), copy.database, BINLOGS)
    return sum(not positions.reaches(copy.position, each.position) for each in logs)


def refuse_unreachable(backups: Backups, copy: Backup, logs: Backups, moment: float) -> None:
    """Raise RefusedError if a moment is after the end of the copy's history, or after the last log download."""
    name, end = copy.database, end_of(backups, copy.database, copy.history)
    if end and moment > end.at:
        raise RefusedError(f"the history of {copy.id} ends with {end.id}, when {name} was restored")
    reached = max([each.at for each in logs] + [end.until if end else results.fetched_until(name)])
    if moment > reached:
        last, wanted = (time.strftime(UTC, time.gmtime(each)) for each in (reached, moment))
        raise RefusedError(f"binary logs were fetched until {last} UTC, not until {wanted}")
