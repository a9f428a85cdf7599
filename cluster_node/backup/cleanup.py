"""Delete the backups of a database that have expired under the retention policy."""

import time

from cluster_node.backup import results, retention
from cluster_node.backup.backup import FULL
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings


def delete_expired(settings: Settings, database: Database, repository: Repository) -> list[str]:
    """Delete expired backups, and return their ids."""
    backups, _ = repository.snapshots()
    name, policy = database["name"], settings["keep"]
    kept_snapshots = repository.snapshots_to_keep([f"database:{name}", f"kind:{FULL}"], policy)
    full_ids = {backup.id for backup in backups if backup.snapshot in kept_snapshots} | last_proven_copy(name)
    expired = retention.expired_backups(backups, name, full_ids, time.time() - policy["binlogs_seconds"])
    if not expired or not repository.forget([backup.snapshot for backup in expired]):
        return []
    repository.prune()
    return [backup.id for backup in expired]


def last_proven_copy(database: str) -> set[str]:
    """Return a set with the id of the full backup that last passed a restore test, or an empty set.

    This backup is kept until another backup passes a restore test.
    """
    last_success = results.read()["databases"].get(database, {}).get("proof", {}).get("good") or {}
    return set(last_success.get("chain", [])[:1])
