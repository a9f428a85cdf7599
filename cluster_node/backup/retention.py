"""Decide which backups of a database can be deleted."""

from collections.abc import Collection, Sequence

from cluster_node.backup.backup import BINLOGS, COPIES, FULL, RESTORED, Backup
from cluster_node.backup.catalogue import replay_start
from cluster_node.backup.histories import end_of, in_history, select
from cluster_node.mysql import positions

Backups = Sequence[Backup]


def expendable(backups: Backups, database: str, full_ids: Collection[str], since: float) -> list[Backup]:
    """Return the backups that can be deleted.

    The marks of histories are always kept. The last binary logs of the current history are kept too, because the
    next download continues after them. So are those of each history with a kept copy: without them, a restore
    would not notice that earlier logs were deleted.

    Args:
        full_ids: The ids of the full copies to keep.
        since: A time in seconds since 1970. Every later moment must remain restorable. So each history that had
            not ended by `since` keeps its last full copy from before `since` (or else its first full copy), and
            all later binary logs.
    """
    own = select(backups, database)
    histories = ["", *(each.id for each in select(own, database, RESTORED))]
    kept = {*full_ids, *histories}
    kept |= {copy.id for history in histories if (copy := first_needed(own, database, history, since))}
    full_copy_of: dict[str, str] = {}
    for each in select(own, database, *COPIES):
        full_copy_of[each.id] = each.id if each.kind == FULL else full_copy_of.get(each.base, "")
    kept |= {copy for copy, full in full_copy_of.items() if full in kept}
    for history in histories:
        kept |= {each.id for each in needed_binlogs(own, database, history, kept, since)}
    for history in {histories[-1], *(each.history for each in select(own, database, *COPIES) if each.id in kept)}:
        kept |= {each.id for each in select(in_history(own, database, history), database, BINLOGS)[-1:]}
    return [each for each in own if each.id not in kept]


def first_needed(backups: Backups, database: str, history: str, since: float) -> Backup | None:
    """Return a history's oldest full copy that is needed to restore a time after `since`, or None."""
    end = end_of(backups, database, history)
    copies = select(in_history(backups, database, history), database, FULL)
    if not copies or (end and end.at < since):
        return None
    before = [each for each in copies if each.at <= since]
    return before[-1] if before else copies[0]


def needed_binlogs(
    backups: Backups, database: str, history: str, kept: Collection[str], since: float
) -> list[Backup]:
    """Return the binary logs of a history that are needed to restore moments after `since`.

    These are the logs after the last kept copy from before `since`, or else after the first kept copy.
    """
    current = in_history(backups, database, history)
    copies = [each for each in select(current, database, *COPIES) if each.id in kept]
    if not copies:
        return [] if select(backups, database, *COPIES) else select(current, database, BINLOGS)
    before = [each for each in copies if each.at <= since]
    start = replay_start(before[-1] if before else copies[0])
    return [each for each in select(current, database, BINLOGS) if not positions.reaches(start, each.position)]
