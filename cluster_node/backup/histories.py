"""The histories of a database in a repository.

When a database is restored to an earlier state, or loses transactions, its GTIDs can be assigned again to other
transactions. A new history begins then, and the repository gets a mark: an entry of the kind `restored` that
records the time. Each copy and each backup of binary logs belongs to one history, and stores the id of the mark
that begins that history. Binary logs of one history cannot be applied to a copy of another history.
"""

from collections.abc import Iterable

from cluster_node.backup.backup import BINLOGS, COPIES, RESTORED, Backup


def select(backups: Iterable[Backup], database: str, *kinds: str) -> list[Backup]:
    """Return a database's backups of the given kinds, or all its backups if no kind is given."""
    return [each for each in backups if each.database == database and (not kinds or each.kind in kinds)]


def history_at(backups: Iterable[Backup], database: str, moment: float | None = None) -> str:
    """Return the history that was current at a moment (default: now): its mark's id, or "" for the first one."""
    marks = [each.id for each in select(backups, database, RESTORED) if moment is None or each.at <= moment]
    return marks[-1] if marks else ""


def in_history(backups: Iterable[Backup], database: str, history: str) -> list[Backup]:
    """Return the copies and binary logs of a history, from old to new."""
    return [each for each in select(backups, database, *COPIES, BINLOGS) if each.history == history]


def end_of(backups: Iterable[Backup], database: str, history: str) -> Backup | None:
    """Return the mark with which a history ended; None for the current one."""
    return next((each for each in select(backups, database, RESTORED) if each.history == history), None)
