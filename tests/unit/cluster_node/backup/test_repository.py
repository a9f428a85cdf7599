"""restic commands that change a repository."""

import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest

from cluster_node.backup import repository
from cluster_node.backup.backup import Backup, backup_tags, parse_snapshots, unfinished_snapshots
from cluster_node.backup.cleanup import delete_selected
from cluster_node.backup.repository import Repository, RepositoryError
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for

LOGS = Backup("logs", "main", "binlogs", time.time(), "db1", position="1-1-9")


@pytest.fixture
def restic(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Repository:
    """Return a real repository, in which a change of tags needs restic's exclusive lock, as from 0.17 on."""
    monkeypatch.setattr(repository, "DATA_DIR", str(tmp_path))
    monkeypatch.setattr(repository, "REPOSITORY_ID_FILE", str(tmp_path / "id"))
    (tmp_path / "key").write_text("key")
    paths = {"store": str(tmp_path / "store"), "key": str(tmp_path / "key")}
    result = Repository({**paths, "compression": "auto", "cluster": "shop"})
    result.open()
    result.lock_options = result.lock_options or ["--cleanup-cache"]  # any option makes an old restic lock, too
    return result


def test_a_long_backup_delays_the_retention_but_no_other_backup(restic: Repository, tmp_path: Path) -> None:
    finish = threading.Event()

    def slow_copy() -> Iterator[bytes]:
        yield b"copy"
        finish.wait(120)

    with ThreadPoolExecutor() as pool:
        try:
            copy = pool.submit(restic.put, replace(LOGS, id="full", kind="full"), slow_copy(), "r1")
            wait_for(lambda: any((tmp_path / "store/locks").iterdir()), 60, lambda: "restic took no lock")
            restic.commit(restic.put(LOGS, [b"changes"], "r2"))
            [logs], others = restic.snapshots()
            with restic.open_backup(logs) as stream:
                assert (stream.read(), logs.position, others) == (b"changes", "1-1-9", [])
            assert not copy.done()
            deletion = pool.submit(delete_selected, restic, lambda: [logs])
        finally:
            finish.set()
        assert deletion.result() == ["logs"]
    backups, others = restic.snapshots()
    assert (backups, len(others)) == ([], 1), "only the uncommitted copy remains"


def test_a_backup_during_a_check_removes_no_file_that_the_check_has_listed(restic, tmp_path, monkeypatch):
    stored, run = restic.put(LOGS, [b"changes"], "r1"), restic.run
    listed = set((tmp_path / "store/snapshots").iterdir())

    def commit_during_the_check(*args):
        if args[0] == "check":
            restic.commit(stored)
        return run(*args)

    monkeypatch.setattr(restic, "run", commit_during_the_check)
    restic.check()
    assert listed <= set((tmp_path / "store/snapshots").iterdir())
    [logs], others = restic.snapshots()
    with restic.open_backup(logs) as stream:
        assert (stream.read(), others) == (b"changes", [])


def test_records_add_tags_to_their_snapshot() -> None:
    record = {"id": "r1", "tags": ["data:s1", *backup_tags(LOGS)]}
    proven = {"id": "r2", "tags": ["data:s1", "proven"]}
    for data in ({"id": "s1", "tags": ["part"]}, {"id": "copied", "original": "s1", "tags": ["part"]}):
        expected = replace(LOGS, snapshot=data["id"], records=("r1", "r2"), proven=True)
        assert parse_snapshots([record, data, proven]) == ([expected], [])
    backups, others = parse_snapshots([record])
    assert (backups, unfinished_snapshots(others, "main", ["binlogs"])) == ([], ["r1"])


def test_a_failed_deletion_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object) -> None:
        raise RepositoryError("already locked")

    monkeypatch.setattr(Repository, "run", fail)
    with pytest.raises(RefusedError, match="expired backups cannot be deleted: already locked"):
        delete_selected(Repository({"store": "s", "key": "k", "compression": "auto"}), lambda: [LOGS])


def test_an_old_restic_changes_tags_without_its_lock(monkeypatch: pytest.MonkeyPatch) -> None:
    commands: list[tuple[str, ...]] = []
    monkeypatch.setattr(Repository, "run", lambda _, *args: commands.append(args) or "restic 0.14.0 compiled")
    Repository({"store": "s", "key": "k", "compression": "auto"}).mark_proven([replace(LOGS, snapshot="s1")])
    assert commands[-1] == ("tag", "--no-lock", "--add", "proven", "s1")


def test_any_number_of_snapshots_can_be_deleted(monkeypatch: pytest.MonkeyPatch) -> None:
    """The IDs of many snapshots are split over several restic commands.

    A command line is limited to 2 MB, and each ID takes 65 bytes.
    """
    commands: list[tuple[str, ...]] = []
    monkeypatch.setattr(Repository, "run", lambda _, *args: commands.append(args))
    snapshots = [f"{number:064x}" for number in range(50_000)]
    Repository({"store": "s", "key": "k", "compression": "auto"}).forget(snapshots)
    assert [arg for args in commands for arg in args if len(arg) == 64] == snapshots
    assert max(len(" ".join(args)) for args in commands) < os.sysconf("SC_ARG_MAX") / 4
