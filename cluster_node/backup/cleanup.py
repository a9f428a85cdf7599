"""Delete the backups of a database that have expired under the retention policy."""

import time
from collections.abc import Callable

from cluster_node.backup import results, retention
from cluster_node.backup.backup import FULL, Backup
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings
from cluster_node.base.errors import RefusedError


def delete_expired(settings: Settings, database: Database, repository: Repository) -> list[str]:
    """Delete expired backups, and return their ids."""
    return delete_selected(repository, lambda: select_expired(settings, database, repository))


def delete_selected(repository: Repository, select: Callable[[], list[Backup]]) -> list[str]:
    """Delete expired backups after a new one was stored, and return their ids. Raises RefusedError."""
    try:
        return [backup.id for backup in repository.delete(select)]
    except RefusedError as error:
        raise RefusedError(f"the backup was stored, but expired backups cannot be deleted: {error}") from error


def select_expired(settings: Settings, database: Database, repository: Repository) -> list[Backup]:
    """Return the backups of a database that the retention policy does not keep."""
    backups, _ = repository.snapshots()
    name, policy = database["name"], settings["keep"]
    kept_snapshots = repository.snapshots_to_keep([f"database:{name}", f"kind:{FULL}"], policy)
    full_ids = {backup.id for backup in backups if kept_snapshots.intersection(backup.snapshots)}
    full_ids |= last_proven_copy(name)
    return retention.expired_backups(backups, name, full_ids, time.time() - policy["binlogs_seconds"])


def last_proven_copy(database: str) -> set[str]:
    """Return a set with the id of the full backup that last passed a restore test, or an empty set.

    This backup is kept until another backup passes a restore test.
    """
    last_success = results.read()["databases"].get(database, {}).get("proof", {}).get("good") or {}
    return set(last_success.get("chain", [])[:1])
