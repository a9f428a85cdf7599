"""Store the files that a new control machine needs to manage the cluster. They arrive here already encrypted.

The encryption key is only on the control machine and on the recovery sheet. An attacker on this backup node gets
the backups of databases, but not the certificate authorities and passwords of the cluster.
"""

import json
import secrets
import sys
import time
from dataclasses import replace
from typing import Any

from cluster_node.backup import results
from cluster_node.backup.backup import CLUSTER, Backup, time_in_id, unfinished
from cluster_node.backup.histories import select
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Settings, held
from cluster_node.base.errors import RefusedError

ENCRYPTED = "$ANSIBLE_VAULT;"
KEPT = 30  # number of versions to keep; a new version is stored only if the files changed


def store(settings: Settings, repository: Repository) -> dict[str, Any]:
    """Store the files from standard input, unless the last stored version has the same digest.

    Standard input is a JSON object with `sealed` (the encrypted files) and `digest` (their SHA-256 before
    encryption). The result has the `id` of the version, and `new`, which says whether it was stored just now.
    """
    files = json.loads(sys.stdin.read())
    if not files["sealed"].startswith(ENCRYPTED):
        raise RefusedError("the cluster's own files are not encrypted, so they are not stored")
    with held("own"):
        backups, others = repository.snapshots()
        versions = select(backups, "", CLUSTER)
        if versions and versions[-1].plain == files["digest"]:
            note(versions[-1])
            return {"id": versions[-1].id, "new": False}
        repository.forget(unfinished(others, "", (CLUSTER,)))
        stored = store_version(settings, repository, files)
        note(stored)
        repository.forget([each.snapshot for each in [*versions, stored][:-KEPT]])
        return {"id": stored.id, "new": True}


def store_version(settings: Settings, repository: Repository, files: dict[str, str]) -> Backup:
    """Store a new version."""
    run, began = secrets.token_hex(8), time.time()
    backup = Backup(
        id=f"{CLUSTER}-{time_in_id(began)}-{run[:4]}", database="", kind=CLUSTER, at=round(began, 3),
        node=settings["node"], engine="", plain=files["digest"],
    )  # fmt: skip
    backup = repository.put(backup, [files["sealed"].encode()], run)
    backup = replace(backup, seconds=round(time.time() - began, 3))
    repository.commit(backup)
    return backup


def note(last: Backup) -> None:
    """Record the last version for `cluster status` and Prometheus."""
    results.update(CLUSTER, "own", good=results.summary(last), bad=None)


def read(repository: Repository, chosen: str = "") -> dict[str, Any]:
    """Return the version with the id `chosen`, or else the last version, as {id, digest, sealed}."""
    backups, _ = repository.snapshots()
    versions = [each for each in select(backups, "", CLUSTER) if chosen in ("", each.id)]
    if not versions:
        raise RefusedError(
            f"there is no {chosen} here" if chosen else "the control machine's files were never stored here"
        )
    with repository.opened(versions[-1]) as stream:
        sealed = b"".join(iter(stream.read, b""))
    return {"id": versions[-1].id, "digest": versions[-1].plain, "sealed": sealed.decode()}
