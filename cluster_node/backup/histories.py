"""Group a database's backups into histories. A history is a series of backups that continue each other.

When a database is restored to an earlier state, or loses transactions, its GTIDs can be reused for other
transactions. A new history therefore begins, and the repository gets a "mark": an entry of the kind `restored`
that records when the history began. Each copy (a full or incremental backup) and each backup of binary logs
belongs to one history, and stores the id of the mark that begins that history. Binary logs of one history cannot
be applied to a copy from another history.
"""

from collections.abc import Iterable

from cluster_node.backup.backup import BINLOGS, COPY_KINDS, RESTORED, Backup


def select_backups(backups: Iterable[Backup], database: str, *kinds: str) -> list[Backup]:
    """Return a database's backups of the given kinds, or all its backups if no kind is given."""
    return [backup for backup in backups if backup.database == database and (not kinds or backup.kind in kinds)]


def history_at(backups: Iterable[Backup], database: str, timestamp: float | None = None) -> str:
    """Return the id of the history that was current at `timestamp` (default: now).

    A history has the id of the mark that begins it. The id of the first history is "".
    """
    marks = [
        mark.id
        for mark in select_backups(backups, database, RESTORED)
        if timestamp is None or mark.at <= timestamp
    ]
    return marks[-1] if marks else ""


def backups_in_history(backups: Iterable[Backup], database: str, history: str) -> list[Backup]:
    """Return the copies and binary logs of a history, oldest first."""
    return [
        backup for backup in select_backups(backups, database, *COPY_KINDS, BINLOGS) if backup.history == history
    ]


def ending_mark(backups: Iterable[Backup], database: str, history: str) -> Backup | None:
    """Return the mark that ended a history, or None for the current history."""
    return next((mark for mark in select_backups(backups, database, RESTORED) if mark.history == history), None)
