"""Store the files that a new control machine needs to manage the cluster. The files arrive already encrypted.

The encryption key is only on the control machine and on the recovery sheet, which the operator keeps for
disasters. An attacker on this backup node therefore cannot read these files, which include the cluster's CAs and
passwords. The attacker can, however, read the database backups.
"""

import json
import secrets
import sys
import time
from dataclasses import replace
from typing import Any

from cluster_node.backup import results
from cluster_node.backup.backup import CLUSTER, Backup, format_id_time, unfinished_snapshots
from cluster_node.backup.histories import select_backups
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Settings, hold_lock
from cluster_node.base.errors import RefusedError

VAULT_HEADER = "$ANSIBLE_VAULT;"
VERSIONS_TO_KEEP = 30  # number of versions to keep; a new version is stored only if the files changed


def store(settings: Settings, repository: Repository) -> dict[str, Any]:
    """Store the files from standard input, unless the last stored version has the same digest.

    Standard input is a JSON object with `sealed` (the encrypted files) and `digest` (their SHA-256 before
    encryption). The result has the `id` of the version, and `new`, which is true if this call stored the version.
    """
    files = json.loads(sys.stdin.read())
    if not files["sealed"].startswith(VAULT_HEADER):
        raise RefusedError("the cluster's own files are not encrypted, so they are not stored")
    with hold_lock("own"):
        backups, others = repository.snapshots()
        versions = select_backups(backups, "", CLUSTER)
        if versions and versions[-1].plain == files["digest"]:
            record_version(versions[-1])
            forget_old_versions(repository, versions)
            return {"id": versions[-1].id, "new": False}
        repository.forget(unfinished_snapshots(others, "", (CLUSTER,)))
        stored = store_version(settings, repository, files)
        record_version(stored)
        forget_old_versions(repository, [*versions, stored])
        return {"id": stored.id, "new": True, "bytes": stored.bytes, "stored": stored.stored}


def forget_old_versions(repository: Repository, versions: list[Backup]) -> None:
    """Remove the oldest versions. `cluster up` must not wait for a busy repository, so the next call retries."""
    repository.forget([snapshot for version in versions[:-VERSIONS_TO_KEEP] for snapshot in version.snapshots])


def store_version(settings: Settings, repository: Repository, files: dict[str, str]) -> Backup:
    """Store a new version of the files, and return its backup."""
    run_id, started = secrets.token_hex(8), time.time()
    backup = Backup(
        id=f"{CLUSTER}-{format_id_time(started)}-{run_id[:4]}", database="", kind=CLUSTER, at=round(started, 3),
        node=settings["node"], engine="", plain=files["digest"],
    )  # fmt: skip
    backup = repository.put(backup, [files["sealed"].encode()], run_id)
    backup = replace(backup, seconds=round(time.time() - started, 3))
    repository.commit(backup)
    return backup


def record_version(version: Backup) -> None:
    """Record the last version for `cluster status` and Prometheus."""
    results.update(CLUSTER, "own", good=results.summarize_backup(version), bad=None)


def read(repository: Repository, version_id: str = "") -> dict[str, Any]:
    """Return a version as {id, digest, sealed}. If `version_id` is empty, return the last version."""
    backups, _ = repository.snapshots()
    versions = [version for version in select_backups(backups, "", CLUSTER) if version_id in ("", version.id)]
    if not versions:
        raise RefusedError(
            f"there is no version {version_id} on this node"
            if version_id
            else "the control machine's files were never stored on this node"
        )
    with repository.open_backup(versions[-1]) as stream:
        sealed = b"".join(iter(stream.read, b""))
    return {"id": versions[-1].id, "digest": versions[-1].plain, "sealed": sealed.decode()}
