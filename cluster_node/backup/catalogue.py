"""Select the backups that a restore needs.

A "copy" is a full or incremental backup of a database's data files. A "history" is a series of backups that
continue each other. A new history begins after a restore or a loss of transactions (see histories.py).
"""

from collections.abc import Sequence
from datetime import datetime

from cluster_node.backup.backup import BINLOGS, COPY_KINDS, FULL, INCREMENTAL, RESTORED, Backup, BrokenBackupError
from cluster_node.backup.histories import backups_in_history, history_at, select_backups
from cluster_node.mysql import positions

Backups = Sequence[Backup]


def copy_chain(backups: Backups, copy: Backup) -> list[Backup]:
    """Return the full copy and the incremental copies up to `copy`.

    Raises BrokenBackupError if a copy is missing.
    """
    by_id, chain = {backup.id: backup for backup in backups}, [copy]
    while chain[0].kind == INCREMENTAL:
        first = chain[0]
        if first.base not in by_id:
            raise BrokenBackupError(f"{first.id} builds on {first.base}, which is not in the repository")
        base = by_id[first.base]
        if (base.lineage, base.to_lsn) != (first.lineage, first.from_lsn):
            raise BrokenBackupError(f"{first.id} does not begin where {base.id} ends")
        chain.insert(0, base)
    if chain[0].kind != FULL:
        raise BrokenBackupError(f"{chain[0].id} is not a full or incremental copy")
    return chain


def latest_copy(backups: Backups, database: str) -> Backup | None:
    """Return the last copy of the current history."""
    current = backups_in_history(backups, database, history_at(backups, database))
    return next(reversed(select_backups(current, database, *COPY_KINDS)), None)


def copy_before(backups: Backups, database: str, *, timestamp: float | None = None, position: str = "") -> Backup:
    """Return the last copy before `timestamp` (in seconds since 1970), or before a GTID position.

    For a timestamp, only the history that was current at that time is searched. For a position, the latest history
    is searched first. Raises BrokenBackupError if there is no such copy.
    """
    histories = [history_at(backups, database, timestamp)]
    if position:
        histories += [backup.history for backup in reversed(select_backups(backups, database, RESTORED))]
    copies = [
        [
            backup
            for backup in select_backups(backups_in_history(backups, database, history), database, *COPY_KINDS)
            if (timestamp is None or backup.at + backup.seconds <= timestamp)
            and (not position or positions.reaches(position, backup.position))
        ]
        for history in histories
    ]
    candidates = [
        most_advanced_copy(history_copies) if position else history_copies[-1]
        for history_copies in copies
        if history_copies
    ]
    for copy in candidates:
        if not position or history_reaches(backups, database, copy.history, position):
            return copy
    if candidates:
        return candidates[0]
    target = position or (datetime.fromtimestamp(timestamp).astimezone().isoformat() if timestamp else "now")
    history_note = f", and none since it was restored ({histories[0]})" if histories[0] and not position else ""
    raise BrokenBackupError(f"there is no copy of {database} from before {target}{history_note}")


def most_advanced_copy(copies: Backups) -> Backup:
    """Return the last copy whose position includes the positions of all earlier copies.

    The result is not always the newest copy, because a history can contain copies of an unrelated database. When
    all nodes were lost and a new, empty database was created, earlier versions of this program added the new
    database's copies to the lost database's history.
    """
    best = copies[0]
    for copy in copies[1:]:
        if positions.reaches(copy.position, best.position):
            best = copy
    return best


def history_reaches(backups: Backups, database: str, history: str, position: str) -> bool:
    """Return whether the backups of a history reach a position."""
    return any(
        positions.reaches(backup.position, position) for backup in backups_in_history(backups, database, history)
    )


def binlogs_after(
    backups: Backups,
    database: str,
    start: str,
    goal: str = "",
    history: str | None = None,
    timestamp: float | None = None,
) -> list[Backup]:
    """Return the backups of binary logs that cover the range from `start` to `goal`.

    Args:
        start: The GTID position after which the logs are needed.
        goal: The GTID position to reach. If empty, all later logs are returned.
        history: The history to search. None means the current history.
        timestamp: A time in seconds since 1970. The result ends with the first download after this time.

    Raises:
        BrokenBackupError: Some of the logs are missing.
    """
    logs: list[Backup] = []
    reached = start
    history_backups = backups_in_history(
        backups, database, history_at(backups, database) if history is None else history
    )
    for backup in select_backups(history_backups, database, BINLOGS):
        if goal and positions.reaches(reached, goal):
            break
        if timestamp is not None and logs and logs[-1].at > timestamp:
            break
        if positions.reaches(reached, backup.position):
            continue  # these transactions come before `start`, or are in the logs selected so far
        if not positions.reaches(reached, backup.start):
            raise BrokenBackupError(
                f"binlogs are missing: {backup.id} begins after {backup.start}, "
                f"but the backups before it end at {reached}"
            )
        logs.append(backup)
        reached = positions.merge(reached, backup.position)
    if goal and not positions.reaches(reached, goal):
        raise BrokenBackupError(f"binlogs are missing: the backups end at {reached}, before {goal}")
    return logs


def fetched_position(backups: Backups, database: str) -> str:
    """Return the position up to which binary logs of the current history were downloaded.

    The result is empty if the history has no copy. A later copy does not advance the position, because the logs
    before that copy are still needed to restore to earlier points in time.
    """
    if latest_copy(backups, database) is None:
        return ""
    current = backups_in_history(backups, database, history_at(backups, database))
    logs = select_backups(current, database, BINLOGS)
    return logs[-1].position if logs else replay_start(select_backups(current, database, *COPY_KINDS)[0])


def replay_start(copy: Backup) -> str:
    """Return the position from which binary logs are applied to a copy."""
    return copy.start or copy.position
