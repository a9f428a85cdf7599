"""Select the backups that a restore needs."""

from collections.abc import Sequence
from datetime import datetime

from cluster_node.backup.backup import BINLOGS, COPIES, FULL, INCREMENTAL, RESTORED, Backup, BrokenError
from cluster_node.backup.histories import history_at, in_history, select
from cluster_node.mysql import positions

Backups = Sequence[Backup]


def copy_chain(backups: Backups, copy: Backup) -> list[Backup]:
    """Return the full copy and the incremental copies up to `copy`. Raise BrokenError if one is missing."""
    by_id, chain = {each.id: each for each in backups}, [copy]
    while chain[0].kind == INCREMENTAL:
        first = chain[0]
        if first.base not in by_id:
            raise BrokenError(f"{first.id} builds on {first.base}, which is not in the repository")
        before = by_id[first.base]
        if (before.lineage, before.to_lsn) != (first.lineage, first.from_lsn):
            raise BrokenError(f"{first.id} does not begin where {before.id} ends")
        chain.insert(0, before)
    if chain[0].kind != FULL:
        raise BrokenError(f"{chain[0].id} is not a copy")
    return chain


def latest_copy(backups: Backups, database: str) -> Backup | None:
    """Return the last copy of the current history."""
    current = in_history(backups, database, history_at(backups, database))
    return next(reversed(select(current, database, *COPIES)), None)


def copy_before(backups: Backups, database: str, *, moment: float | None = None, position: str = "") -> Backup:
    """Return the last copy before a moment (in seconds since 1970), or before a position.

    For a moment, only the history that was current at that moment is searched. For a position, the latest history
    is searched first. Raises BrokenError if there is no such copy.
    """
    histories = [history_at(backups, database, moment)]
    if position:
        histories += [each.history for each in reversed(select(backups, database, RESTORED))]
    copies = [
        [
            each
            for each in select(in_history(backups, database, history), database, *COPIES)
            if (moment is None or each.at + each.seconds <= moment)
            and (not position or positions.reaches(position, each.position))
        ]
        for history in histories
    ]
    last = [furthest(found) if position else found[-1] for found in copies if found]
    for copy in last:
        if not position or history_reaches(backups, database, copy.history, position):
            return copy
    if last:
        return last[0]
    when = position or (datetime.fromtimestamp(moment).astimezone().isoformat() if moment else "now")
    since = f", and none since it was restored ({histories[0]})" if histories[0] and not position else ""
    raise BrokenError(f"there is no copy of {database} from before {when}{since}")


def furthest(copies: Backups) -> Backup:
    """Return the last copy whose position includes the positions of all earlier copies.

    That is not always the newest copy: after the loss of all nodes, earlier versions of this program added copies
    of the new, empty database to the same history.
    """
    best = copies[0]
    for each in copies[1:]:
        if positions.reaches(each.position, best.position):
            best = each
    return best


def history_reaches(backups: Backups, database: str, history: str, position: str) -> bool:
    """Return whether the backups of a history reach a position."""
    return any(positions.reaches(each.position, position) for each in in_history(backups, database, history))


def binlogs_after(
    backups: Backups,
    database: str,
    start: str,
    goal: str = "",
    history: str | None = None,
    moment: float | None = None,
) -> list[Backup]:
    """Return the backups of binary logs that cover the range from `start` to `goal`.

    Args:
        start: The GTID position after which the logs are needed.
        goal: The GTID position to reach. If empty, all later logs are returned.
        history: The history to search. None means the current history.
        moment: A time in seconds since 1970. The result ends with the first logs that were downloaded after it.

    Raises:
        BrokenError: Some of the logs are missing.
    """
    logs: list[Backup] = []
    reached = start
    chosen = in_history(backups, database, history_at(backups, database) if history is None else history)
    for each in select(chosen, database, BINLOGS):
        if goal and positions.reaches(reached, goal):
            break
        if moment is not None and logs and logs[-1].at > moment:
            break
        if positions.reaches(reached, each.position):
            continue  # the copy or the earlier logs already contain these transactions
        if not positions.reaches(reached, each.start):
            raise BrokenError(
                f"binlogs are missing: {each.id} begins after {each.start}, "
                f"but the position before it is {reached}"
            )
        logs.append(each)
        reached = positions.merged(reached, each.position)
    if goal and not positions.reaches(reached, goal):
        raise BrokenError(f"binlogs are missing: they reach {reached}, not {goal}")
    return logs


def fetched_position(backups: Backups, database: str) -> str:
    """Return the position up to which binary logs of the current history were downloaded.

    The result is empty if the history has no copy. A later copy does not advance the position, because the logs
    before that copy are still needed to restore earlier moments.
    """
    if latest_copy(backups, database) is None:
        return ""
    current = in_history(backups, database, history_at(backups, database))
    logs = select(current, database, BINLOGS)
    return logs[-1].position if logs else replay_start(select(current, database, *COPIES)[0])


def replay_start(copy: Backup) -> str:
    """Return the position from which binary logs are applied to a copy."""
    return copy.start or copy.position
