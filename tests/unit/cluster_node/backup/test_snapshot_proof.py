"""Each service has a program, such as `redis.snapshots`, that runs the restore test of its snapshots."""

import json
from typing import Any

import pytest

from cluster_node.backup import file_sets, results, snapshot_proof
from cluster_node.backup.backup import FILES, Backup
from cluster_node.backup.restore_steps import unpack
from cluster_node.base import snapshots
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup.fake_repository import FakeRepository

SNAPSHOTS = {"name": "sessions", "nodes": [{"name": "c1", "address": "a"}], "program": "redis.snapshots"}


@pytest.fixture
def copy(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> Backup:
    """Return the only backup in the repository. Its data is fake, so unpacking is skipped."""
    backup = Backup("sessions-1", "", FILES, 1.0, "c1", files="sessions")
    repository.commit(repository.put(backup, [b"data"], "run"))
    monkeypatch.setattr(snapshot_proof, "unpack", lambda *_: 4)
    return backup


def prove(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch, outcome: Any) -> dict[str, Any]:
    """Run the restore test. `outcome` is what the service's program returns, or the error that it raises."""

    def run(program: str, step: str, _folder: str) -> str:
        assert (program, step) == ("redis.snapshots", "prove")
        if isinstance(outcome, Exception):
            raise outcome
        return json.dumps(outcome)

    monkeypatch.setattr(snapshots, "run", run)
    return snapshot_proof.run_restore_test({}, SNAPSHOTS, repository)


def test_the_last_tested_snapshot_does_not_expire(
    copy: Backup, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    result = prove(repository, monkeypatch, {"entries": 3, "compared": 2})
    assert (result["id"], result["entries"], result["bytes"]) == (copy.id, 3, 4)
    assert repository.snapshots()[0][0].proven
    assert results.read()["databases"]["sessions"]["proof"]["good"]["compared"] == 2
    repository.kept_snapshots = set()
    assert file_sets.select_expired({"keep": {}}, SNAPSHOTS, repository) == []


def test_a_failed_test_names_the_snapshot(
    copy: Backup, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(snapshot_proof.RestoreTestError, match=f"{copy.id} failed: 2 values differ"):
        prove(repository, monkeypatch, RefusedError("2 values differ"))
    assert not repository.snapshots()[0][0].proven


def test_unpacking_reports_the_reason(repository: FakeRepository) -> None:
    backup = repository.put(Backup("sessions-1", "", FILES, 1.0, "c1", files="sessions"), [b"no tar"], "run")
    assert unpack(repository, backup, ["cat"]) == len(b"no tar")
    with pytest.raises(RefusedError, match="sessions-1 cannot be unpacked: no room"):
        unpack(repository, backup, ["sh", "-c", "cat; echo no room >&2; exit 1"])
