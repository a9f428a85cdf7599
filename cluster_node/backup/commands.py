"""Implement the commands that act on one database or file set, and the reports on all databases and file sets.

A "copy" is a full or incremental backup of a database's data files. A "history" is a series of backups that
continue each other (see histories.py).
"""

from collections.abc import Callable, Mapping
from dataclasses import asdict
from functools import partial
from typing import Any

from cluster_node.backup import (
    binlogs,
    file_sets,
    new_history,
    proof,
    restore,
    restored_files,
    results,
    snapshot_proof,
    statement_search,
)
from cluster_node.backup.backup import COPY_KINDS, FULL, INCREMENTAL, RESTIC_FIELDS, RESTORED, Backup
from cluster_node.backup.catalogue import binlogs_after, copy_chain, latest_copy, replay_start
from cluster_node.backup.cleanup import delete_expired
from cluster_node.backup.copies import make_copy
from cluster_node.backup.histories import select_backups
from cluster_node.backup.replaced import ReplacedError, is_replaced, restore_instructions
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings
from cluster_node.base.errors import RefusedError
from cluster_node.base.restore_suffixes import PREVIOUS, UNDONE
from cluster_node.mysql.source_selection import query_states

MAX_REASON_LENGTH = 300
Result = dict[str, Any]
Command = Callable[[Settings, Mapping[str, Any], Repository], Result]


def copy_full(settings: Settings, database: Database, repository: Repository) -> Result:
    """Make a full copy, then delete expired backups."""
    backup = copy_or_start_history(settings, database, repository, FULL)
    return {**summarize_backup(backup), "gone": delete_expired(settings, database, repository)}


def copy_incremental(settings: Settings, database: Database, repository: Repository) -> Result:
    """Make an incremental copy, or a full copy if there is no earlier copy to build on."""
    return summarize_backup(copy_or_start_history(settings, database, repository, INCREMENTAL))


def copy_or_start_history(settings: Settings, database: Database, repository: Repository, kind: str) -> Backup:
    """Make a copy of the given kind.

    If the database was replaced by a new one, begin a new history, make a full copy, and then raise RefusedError
    so that the replacement is reported.
    """
    try:
        return make_copy(settings, database, repository, kind)
    except ReplacedError as error:
        new_history.begin(database, repository, str(error), replaced=True)
        backup = make_copy(settings, database, repository, FULL)
        instructions = replacement_instructions(repository, database)
        raise RefusedError(f"{error}. A new full copy was therefore made: {backup.id}. {instructions}") from error


def replacement_instructions(repository: Repository, database: Database) -> str:
    """Return instructions for a replaced database: how to restore the old data, and how to restore the new."""
    backups, _ = repository.snapshots()
    return restore_instructions(backups, select_backups(backups, database["name"], RESTORED)[-1])


def fetch_binlogs(settings: Settings, database: Database, repository: Repository) -> Result:
    """Download binary logs. Make a full copy instead if there is no copy yet, or if changes were lost."""
    backups, _ = repository.snapshots()
    if latest_copy(backups, database["name"]) is None:
        return summarize_backup(make_copy(settings, database, repository, FULL))
    try:
        backup = binlogs.fetch(settings, database, repository)
    except binlogs.GapError as error:
        nodes, _ = query_states(settings, database)
        was_replaced = is_replaced(nodes, backups, database["name"])
        new_history.begin(database, repository, f"a gap: {error}"[:MAX_REASON_LENGTH], replaced=was_replaced)
        backup = make_copy(settings, database, repository, FULL)
        consequence = (
            f"a full copy was made: {backup.id}. "
            "You cannot restore to a time between the last download and this copy"
        )
        instructions = f". {replacement_instructions(repository, database)}" if was_replaced else ""
        raise RefusedError(f"{error}. Therefore, {consequence}{instructions}") from error
    return summarize_backup(backup) if backup else {"nothing": True}


def verify(_settings: Settings, database: Database, repository: Repository) -> Result:
    """Read the whole repository, and check that no copy or binary log is missing."""
    repository.check()
    backups, _ = repository.snapshots()
    name = database["name"]
    database_backups = select_backups(backups, name)
    for backup in select_backups(database_backups, name, *COPY_KINDS):
        copy_chain(database_backups, backup)
    latest = latest_copy(database_backups, name)
    if latest is None:
        raise RefusedError(f"there is no copy of {name}, or none since it was restored")
    binlogs_after(database_backups, name, replay_start(latest))
    return {"backups": len(database_backups)}


def summarize_backup(backup: Backup) -> Result:
    """Return the fields of a new backup that the command prints."""
    names = ("id", "kind", "node", "bytes", "stored", "seconds", "position")
    return {name: getattr(backup, name) for name in names}


def list_backups(settings: Settings) -> Result:
    """Return all backups, and the results of the last runs."""
    backups, others = Repository(settings).snapshots()
    rows = [
        {name: value for name, value in asdict(backup).items() if name not in RESTIC_FIELDS} for backup in backups
    ]
    return {
        "node": settings["node"],
        "store": settings["store"],
        "backups": rows,
        "unfinished": len(others),
        **results.read(),
    }


def source_states(settings: Settings) -> Result:
    """Return, for each database, the states of its nodes and the errors of the nodes that do not respond."""
    replies = {database["name"]: query_states(settings, database) for database in settings["databases"]}
    return {
        name: {"nodes": {source.name: state for source, state in nodes.items()}, "silent": errors}
        for name, (nodes, errors) in replies.items()
    }


COMMANDS: dict[str, Command] = {
    "full": copy_full, "incremental": copy_incremental, "binlogs": fetch_binlogs, "prove": proof.run_restore_test,
    "verify": verify, "restore": restore.restore, "plan": restore.describe_plan,
    "discard": restored_files.discard, "weigh": restored_files.describe, "find": statement_search.find,
    "mark": new_history.mark_restored, "files": snapshot_proof.fetch_and_test, "files-verify": file_sets.verify,
    "files-prove": snapshot_proof.run_restore_test,
    "files-full": partial(snapshot_proof.fetch_and_test, full=True),
    "files-before": partial(file_sets.set_aside, suffix=PREVIOUS), "files-forget": file_sets.forget_aside,
    "files-undone": partial(file_sets.set_aside, suffix=UNDONE),
}  # fmt: skip
# The commands that download data from nodes. If the repository was moved here from another machine, these commands
# are refused until the database or file set has been restored.
DOWNLOAD_COMMANDS = ("full", "incremental", "binlogs", "prove", "files", "files-full")
# Maps a command to the key under which results.py records the command's failure. `proof` means restore tests.
RESULT_KINDS = {
    "full": "copies", "incremental": "copies", "binlogs": "binlogs", "prove": "proof", "files": "files",
    "files-full": "files", "files-prove": "proof",
}  # fmt: skip
