"""Begin a new history (a series of backups that continue each other) for a database. Earlier backups are kept.

A "mark" is the entry in the repository that records the start of a history (see histories.py).
"""

import json
import secrets
import sys
import time
from typing import Any

from cluster_node.backup import moved_repository, results
from cluster_node.backup.backup import RESTORED, Backup, format_id_time
from cluster_node.backup.histories import history_at
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings, hold_lock


def mark_restored(_settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Begin a new history after a restore, while all servers of the database are stopped.

    Standard input is a JSON object with `to` (the point to which the database was restored) and `node`.
    """
    restore = json.loads(sys.stdin.read())
    return begin(database, repository, f"put back to {restore['to']}", restore["node"])


def begin(
    database: Database, repository: Repository, reason: str, node: str = "", *, replaced: bool = False
) -> dict[str, Any]:
    """Wait for the database's running backups to finish, then begin a new history. Return the new mark's id."""
    name = database["name"]
    with hold_lock(f"copy-{name}"), hold_lock(f"binlogs-{name}"):
        backups, _ = repository.snapshots()
        run_id, now = secrets.token_hex(8), time.time()
        mark = Backup(
            id=f"{name}-{format_id_time(now)}-{RESTORED}-{run_id[:4]}", database=name, kind=RESTORED,
            at=round(now, 3), node=node, engine=database["engine"], position=reason,
            history=history_at(backups, name), until=results.fetched_until(name), replaced=replaced,
            topology=database["topology"],
        )  # fmt: skip
        repository.commit(repository.put(mark, [reason.encode()], run_id))
        moved_repository.allow_backups(name)
        results.record_failure(name, "copies", f"there is no copy of {name} since a new history began: {reason}")
        return {"id": mark.id}
