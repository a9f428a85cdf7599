"""Commands for one database or one file set, and reports about all of them."""

from collections.abc import Callable, Mapping
from dataclasses import asdict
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
from cluster_node.backup.backup import COPIES, FULL, INCREMENTAL, RESTORED, Backup
from cluster_node.backup.catalogue import binlogs_after, copy_chain, latest_copy, replay_start
from cluster_node.backup.cleanup import delete_expired
from cluster_node.backup.copies import copy
from cluster_node.backup.histories import select
from cluster_node.backup.replaced import ReplacedError, choices, is_replaced
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings
from cluster_node.base.errors import RefusedError
from cluster_node.mysql.source_selection import states

MAX_REASON = 300
Result = dict[str, Any]
Command = Callable[[Settings, Mapping[str, Any], Repository], Result]


def copy_full(settings: Settings, database: Database, repository: Repository) -> Result:
    """Make a full copy, then delete expired backups."""
    backup = copy_continuing(settings, database, repository, FULL)
    return {**summary(backup), "gone": delete_expired(settings, database, repository)}


def copy_incremental(settings: Settings, database: Database, repository: Repository) -> Result:
    """Make an incremental copy, or a full copy if there is none to build on."""
    return summary(copy_continuing(settings, database, repository, INCREMENTAL))


def copy_continuing(settings: Settings, database: Database, repository: Repository, kind: str) -> Backup:
    """Make a copy of the given kind.

    If the database was replaced by a new one, begin a new history, make a full copy, and then raise RefusedError
    so that the replacement is reported.
    """
    try:
        return copy(settings, database, repository, kind)
    except ReplacedError as error:
        new_history.begin(database, repository, str(error), replaced=True)
        backup = copy(settings, database, repository, FULL)
        how = replacement_choices(repository, database)
        raise RefusedError(f"{error}. Therefore, a new full copy was made: {backup.id}. {how}") from error


def replacement_choices(repository: Repository, database: Database) -> str:
    """Return instructions for restoring the data from before, or from after, the replacement of the database."""
    backups, _ = repository.snapshots()
    return choices(backups, select(backups, database["name"], RESTORED)[-1])


def fetch_binlogs(settings: Settings, database: Database, repository: Repository) -> Result:
    """Download binary logs. Make a full copy instead if there is no copy yet, or if changes were lost."""
    backups, _ = repository.snapshots()
    if latest_copy(backups, database["name"]) is None:
        return summary(copy(settings, database, repository, FULL))
    try:
        backup = binlogs.fetch(settings, database, repository)
    except binlogs.GapError as error:
        nodes, _ = states(settings, database)
        new = is_replaced(nodes, backups, database["name"])
        new_history.begin(database, repository, f"a gap: {error}"[:MAX_REASON], replaced=new)
        backup = copy(settings, database, repository, FULL)
        what = (
            f"a full copy was made: {backup.id}; moments between the last fetch and this copy cannot be restored"
        )
        how = f". {replacement_choices(repository, database)}" if new else ""
        raise RefusedError(f"{error}. Therefore, {what}{how}") from error
    return summary(backup) if backup else {"nothing": True}


def verify(_settings: Settings, database: Database, repository: Repository) -> Result:
    """Read the whole repository, and check that no copy or binary log is missing."""
    repository.check()
    backups, _ = repository.snapshots()
    name = database["name"]
    own = select(backups, name)
    for each in select(own, name, *COPIES):
        copy_chain(own, each)
    last = latest_copy(own, name)
    if last is None:
        raise RefusedError(f"there is no copy of {name}, or none since it was restored")
    binlogs_after(own, name, replay_start(last))
    return {"backups": len(own)}


def summary(backup: Backup) -> Result:
    """Return the result of a new backup."""
    names = ("id", "kind", "node", "bytes", "stored", "seconds", "position")
    return {name: getattr(backup, name) for name in names}


def list_backups(settings: Settings) -> Result:
    """Return all backups, and the results of the last runs."""
    backups, others = Repository(settings).snapshots()
    rows = [{name: value for name, value in asdict(each).items() if name != "snapshot"} for each in backups]
    return {
        "node": settings["node"],
        "store": settings["store"],
        "backups": rows,
        "unfinished": len(others),
        **results.read(),
    }


def source_states(settings: Settings) -> Result:
    """Return, for each database, the states of its nodes and the errors of the nodes that do not answer."""
    answers = {each["name"]: states(settings, each) for each in settings["databases"]}
    return {
        name: {"nodes": {source.name: state for source, state in nodes.items()}, "silent": errors}
        for name, (nodes, errors) in answers.items()
    }


COMMANDS: dict[str, Command] = {
    "full": copy_full, "incremental": copy_incremental, "binlogs": fetch_binlogs, "prove": proof.prove,
    "verify": verify, "restore": restore.restore, "plan": restore.plan, "discard": restored_files.discard,
    "weigh": restored_files.describe, "find": statement_search.find, "mark": new_history.mark_restored,
    "files": snapshot_proof.fetch_and_prove, "files-verify": file_sets.verify, "files-prove": snapshot_proof.prove,
}  # fmt: skip
FETCHING = ("full", "incremental", "binlogs", "prove", "files")
# For each command, the entry in the stored results (see results.py) under which its failure is recorded.
KINDS = {
    "full": "copies", "incremental": "copies", "binlogs": "binlogs", "prove": "proof", "files": "files",
    "files-prove": "proof",
}  # fmt: skip
