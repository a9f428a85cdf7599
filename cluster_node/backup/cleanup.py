"""Delete a database's backups once the retention policy no longer keeps them."""

import time

from cluster_node.backup import results, retention
from cluster_node.backup.backup import FULL
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings


def delete_expired(settings: Settings, database: Database, repository: Repository) -> list[str]:
    """Delete expired backups, and return their ids."""
    backups, _ = repository.snapshots()
    name, keep = database["name"], settings["keep"]
    kept = repository.kept([f"database:{name}", f"kind:{FULL}"], keep)
    full = {each.id for each in backups if each.snapshot in kept} | last_proven_copy(name)
    expired = retention.expendable(backups, name, full, time.time() - keep["binlogs_seconds"])
    if expired:
        repository.forget([each.snapshot for each in expired])
        repository.prune()
    return [each.id for each in expired]


def last_proven_copy(database: str) -> set[str]:
    """Return the id of the full copy that last passed a restore test. The copy is kept until another passes."""
    good = results.read()["databases"].get(database, {}).get("proof", {}).get("good") or {}
    return set(good.get("chain", [])[:1])
