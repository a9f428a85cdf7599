"""Commands that differ between the engines, and the use of restic."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_node.backup import binlogs, moved_repository, repository, restore
from cluster_node.backup.backup import Backup
from cluster_node.backup.engines import ENGINES

A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"
MARIADB, MYSQL = ENGINES["mariadb"], ENGINES["mysql"]


def test_mariadb_logs_are_read_from_a_position() -> None:
    args = MARIADB.replay_command("9-1-5", "7-7-1,9-1-3", 9, "9-1-8", "", last=True)
    assert args[2:] == ["--do-domain-ids=9", "--start-position=9-1-5,7-7-1", "--stop-position=9-1-8"]
    assert "--stop-position=9-1-8" not in MARIADB.replay_command("9-1-5", "", 9, "9-1-8", "", last=False)


def test_mysql_transactions_are_selected_by_gtid() -> None:
    """The replay selects MySQL transactions by their GTIDs, instead of stopping at a position in the log.

    Group members commit in different orders, so an unwanted transaction can precede a needed one in the log.
    """
    args = MYSQL.replay_command(f"{A}:1-5", "", 0, f"{A}:1-8", "", last=False)
    assert args[2:] == [f"--exclude-gtids={A}:1-5", f"--include-gtids={A}:1-8"]
    stop = "2026-11-28 09:00:00"
    assert MYSQL.replay_command("", "", 0, "", stop, last=True)[2:] == [f"--stop-datetime={stop}"]


def test_mysql_server_reports_the_position_of_a_copy() -> None:
    assert MYSQL.position(lambda _sql: [[f"{A}:1-5,"], [f"{B}:1"]], "") == f"{A}:1-5,{B}:1"
    assert MARIADB.position(lambda _sql: [], "9-1-5") == "9-1-5"


@pytest.mark.parametrize(
    ("version", "expected"),
    [
        ("restic 0.14.0 compiled with go1.19.4 on linux/amd64", [["tag", "--no-lock"]]),
        ("restic 0.18.1 compiled with go1.24", [["unlock"], ["tag", "--retry-lock", "6h"]]),
    ],
)
def test_new_restic_waits_for_its_lock_to_change_tags(
    monkeypatch: pytest.MonkeyPatch, version: str, expected: list[list[str]]
) -> None:
    """A new restic waits for the repository's lock before it changes tags. An old restic skips the lock.

    The lock can be unavailable, because a running backup holds it.
    """
    commands: list[tuple[str, ...]] = []
    monkeypatch.setattr(repository.Repository, "run", lambda _, *args: commands.append(args) or version)
    repo = repository.Repository({"store": "s", "key": "k", "compression": "auto"})
    backup = Backup("b", "main", "full", 1.0, "db1", engine="mysql", snapshot="s1")
    repo.mark_proven([])
    assert commands == [], "without snapshot ids, restic would tag all snapshots"
    for change, suffix in ((repo.commit, "s1"), (lambda item: repo.mark_proven([item]), "proven s1")):
        change(backup)
        assert " ".join(commands[-1]).endswith(suffix)
        rows = [args for args in commands if args != ("version",)]
        assert [list(args[: len(prefix)]) for args, prefix in zip(rows, expected, strict=True)] == expected
        commands.clear()
    assert repository.file_name(backup) == "main.full.tar"


def test_nothing_is_fetched_for_a_database_that_waits_for_its_restore(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """No binary logs are downloaded from a database that still has to be restored.

    Such a database is empty, so its binary logs do not continue the earlier backups.
    """
    fetched: list[str] = []
    backups = [Backup("b", "main", "full", 1.0, "db1", position="7-1-4")]
    repo = SimpleNamespace(snapshots=lambda: (backups, []))
    monkeypatch.setattr(binlogs, "fetch", lambda *_: fetched.append("logs"))
    monkeypatch.setattr(restore, "FETCH_ATTEMPTS", 1)
    monkeypatch.setattr(moved_repository, "WAITING_DIR", str(tmp_path))
    restore.fetch_needed_binlogs({}, {"name": "main"}, repo, {"gtid": "7-1-9"})  # type: ignore[arg-type]
    assert fetched == ["logs"]
    (tmp_path / "main").touch()
    restore.fetch_needed_binlogs({}, {"name": "main"}, repo, {"gtid": "7-1-9"})  # type: ignore[arg-type]
    assert fetched == ["logs"]
