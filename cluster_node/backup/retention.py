"""Decide which backups of a database can be deleted.

A "copy" is a full or incremental backup of the data files. A "history" is a series of backups that continue each
other, and a "mark" is the repository entry that separates two histories (see histories.py).
"""

from collections.abc import Collection, Sequence

from cluster_node.backup.backup import BINLOGS, COPY_KINDS, FULL, RESTORED, Backup
from cluster_node.backup.catalogue import replay_start
from cluster_node.backup.histories import backups_in_history, ending_mark, select_backups
from cluster_node.mysql import positions

Backups = Sequence[Backup]


def expired_backups(backups: Backups, database: str, full_ids: Collection[str], since: float) -> list[Backup]:
    """Return the backups that can be deleted.

    Marks are always kept. The last binary logs of the current history are kept too, because the next download
    continues after those logs.

    If any copy in a history is kept, that history's last binary logs are kept as well. A restore from that copy
    then finds a gap between the copy and those logs, and so notices that the logs in between were deleted.

    Args:
        full_ids: The ids of the full copies to keep.
        since: A Unix time. It must remain possible to restore to any time after `since`. This affects each history
            that had not ended by then: the history's last full copy from before `since` is kept, with all later
            binary logs. If the history has no such copy, its first full copy is kept instead.
    """
    own_backups = select_backups(backups, database)
    histories = ["", *(backup.id for backup in select_backups(own_backups, database, RESTORED))]
    kept_ids = {*full_ids, *histories}
    kept_ids |= {
        copy.id for history in histories if (copy := oldest_needed_copy(own_backups, database, history, since))
    }
    full_copy_of: dict[str, str] = {}
    for backup in select_backups(own_backups, database, *COPY_KINDS):
        full_copy_of[backup.id] = backup.id if backup.kind == FULL else full_copy_of.get(backup.base, "")
    kept_ids |= {copy for copy, full_id in full_copy_of.items() if full_id in kept_ids}
    for history in histories:
        kept_ids |= {backup.id for backup in needed_binlogs(own_backups, database, history, kept_ids, since)}
    for history in {
        histories[-1],
        *(
            backup.history
            for backup in select_backups(own_backups, database, *COPY_KINDS)
            if backup.id in kept_ids
        ),
    }:
        kept_ids |= {
            backup.id
            for backup in select_backups(backups_in_history(own_backups, database, history), database, BINLOGS)[
                -1:
            ]
        }
    return [backup for backup in own_backups if backup.id not in kept_ids]


def oldest_needed_copy(backups: Backups, database: str, history: str, since: float) -> Backup | None:
    """Return a history's oldest full copy that is needed to restore to a time after `since`, or None."""
    end = ending_mark(backups, database, history)
    copies = select_backups(backups_in_history(backups, database, history), database, FULL)
    if not copies or (end and end.at < since):
        return None
    earlier = [copy for copy in copies if copy.at <= since]
    return earlier[-1] if earlier else copies[0]


def needed_binlogs(
    backups: Backups, database: str, history: str, kept_ids: Collection[str], since: float
) -> list[Backup]:
    """Return the binary logs of a history that are needed to restore to a time after `since`.

    These are the logs that follow the last kept copy from before `since`. If there is no such copy, return the
    logs that follow the first kept copy.
    """
    current = backups_in_history(backups, database, history)
    copies = [backup for backup in select_backups(current, database, *COPY_KINDS) if backup.id in kept_ids]
    if not copies:
        return [] if select_backups(backups, database, *COPY_KINDS) else select_backups(current, database, BINLOGS)
    earlier = [backup for backup in copies if backup.at <= since]
    start = replay_start(earlier[-1] if earlier else copies[0])
    return [
        backup
        for backup in select_backups(current, database, BINLOGS)
        if not positions.reaches(start, backup.position)
    ]
