"""The cluster's own files (topology, secrets and keys) are stored encrypted in a backup repository."""

import io
import json
import sys
from pathlib import Path
from typing import Any

import pytest

from cluster_node.backup import cluster_files, results
from cluster_node.backup.histories import select_backups
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup.fake_repository import FakeRepository


def store(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch, digest: str, sealed: str) -> dict[str, Any]:
    monkeypatch.setattr(sys, "stdin", io.StringIO(json.dumps({"digest": digest, "sealed": sealed})))
    return cluster_files.store({"node": "bak1"}, repository)  # type: ignore[arg-type]


def test_each_version_is_stored_once(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster_files, "VERSIONS_TO_KEEP", 2)
    first = store(repository, monkeypatch, "a", "$ANSIBLE_VAULT;one")
    again = store(repository, monkeypatch, "a", "$ANSIBLE_VAULT;one, encrypted again")
    assert again == {
        "id": first["id"],
        "new": False,
    }
    assert cluster_files.read(repository)["sealed"] == "$ANSIBLE_VAULT;one"  # type: ignore[arg-type]
    result = results.read()["databases"]["cluster"]["own"]
    assert (result["good"]["id"], result["bad"]) == (first["id"], None)
    labels = 'database="cluster",kind="own"'
    assert f"cluster_backup_last_success_timestamp_seconds{{{labels}}}" in Path(results.METRICS_FILE).read_text()
    for letter in "bcd":
        assert store(repository, monkeypatch, letter, f"$ANSIBLE_VAULT;{letter}")["new"]
    backups, others = repository.snapshots()
    assert [backup.plain for backup in backups] == ["c", "d"]
    assert others == []
    assert cluster_files.read(repository, backups[0].id)["sealed"] == "$ANSIBLE_VAULT;c"  # type: ignore[arg-type]
    assert select_backups(backups, "main") == [], "the cluster's files belong to no database"
    with pytest.raises(RefusedError, match="there is no"):
        cluster_files.read(repository, "cluster-of-another-time")  # type: ignore[arg-type]


def test_unencrypted_files_are_refused(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(RefusedError, match="not encrypted"):
        store(repository, monkeypatch, "a", "passwords")
    assert repository.rows == []
