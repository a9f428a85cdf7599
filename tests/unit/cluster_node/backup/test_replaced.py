"""Backups of a replaced database: all its nodes were lost, and new nodes started with an empty database.

A "copy" is a full or incremental backup. A "history" is a series of backups that continue each other.
"""

import shutil
import time
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.operations.backups.restoring import plan_lines
from cluster_node.backup import binlogs, commands, copies, replaced, restore, results
from cluster_node.backup.backup import Backup, backup_tags
from cluster_node.backup.restore_plan import choose_plan
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup.fake_repository import FakeRepository

DATABASE = {
    "name": "main",
    "engine": "mariadb",
    "domain": 1,
    "mode": "galera",
    "topology": "t",
    "nodes": [{"name": "db1"}],
}
SETTINGS: Any = {"megabytes_per_second": 0, "keep": {"binlogs_seconds": 14 * 86400}}
HOUR, GROUP, OTHER = 3600.0, "e17933a0-eb61-11f1-88da-abb6e7012816", "11111111-2222-3333-4444-555555555555"


class Source:
    """A node that provides copies of a database at a position."""

    name = "db1"

    def __init__(self, position: str) -> None:
        self.position = position
        self.state = {"fit": True, "primary": False, "clients": 0, "lineage": "new", "position": position}

    def copy(self, **_: Any) -> list[bytes]:
        return [b"data"]

    def get_json(self, *_: Any, **__: Any) -> dict[str, Any]:
        report = {"whole": True, "bytes": 4, "from_lsn": 0, "to_lsn": 9, "version": "10.11", "lineage": "new"}
        return {**report, "position": self.position}


def add_lost_backups(repository: FakeRepository) -> None:
    """Add the backups of the lost database."""
    now = time.time()
    rows = [
        Backup("full-1", "main", "full", now - 9 * HOUR, "db1", position="1-11-5000"),
        Backup("logs-1", "main", "binlogs", now - 8 * HOUR, "db1", start="1-11-5000", position="1-11-7000"),
        Backup("logs-2", "main", "binlogs", now - 7 * HOUR, "db1", start="1-11-7000", position="1-11-9000"),
    ]
    repository.rows = [{"id": backup.id, "tags": backup_tags(backup)} for backup in rows]
    results.record_no_changes("main", "1-11-9000")


def fake_source(monkeypatch: pytest.MonkeyPatch, position: str) -> None:
    source = Source(position)
    monkeypatch.setattr(copies, "query_states", lambda *_: ({source: source.state}, []))


def ids(backups: list[Backup]) -> list[str]:
    return [backup.id for backup in backups]


@pytest.mark.parametrize("command", [commands.copy_full, commands.copy_incremental])
def test_lost_data_can_be_restored_after_the_next_copy(
    command: Any, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    add_lost_backups(repository)
    fake_source(monkeypatch, "1-11-20")
    with pytest.raises(
        RefusedError, match=r"cluster restore main --to cluster --at 1-11-9000\. To restore the new"
    ):
        command(SETTINGS, DATABASE, repository)
    backups, _ = repository.snapshots()
    plan = choose_plan(DATABASE, backups, {"gtid": "1-11-9000"})
    assert (ids(plan.copies), ids(plan.logs)) == (["full-1"], ["logs-1", "logs-2"])
    assert choose_plan(DATABASE, backups, {}).copies[0].position == "1-11-20"
    second_copy = copies.make_copy(SETTINGS, DATABASE, repository, "full")  # type: ignore[arg-type]
    assert second_copy.history == backups[-1].history, "a new history is started only once"


def test_copy_of_a_new_database_in_the_earlier_history_is_skipped(repository: FakeRepository) -> None:
    """A restore of the lost database ignores a copy of the new database, even if both are in the same history.

    Earlier versions of the backup program stored the new database's copies without starting a new history.
    """
    add_lost_backups(repository)
    backups, _ = repository.snapshots()
    backups.append(Backup("f2", "main", "full", time.time(), "db1", position="1-11-20"))
    plan = choose_plan(DATABASE, backups, {"gtid": "1-11-9000"})
    assert (ids(plan.copies), ids(plan.logs)) == (["full-1"], ["logs-1", "logs-2"])


def test_plan_counts_changes_after_a_selected_backup(
    repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    add_lost_backups(repository)
    monkeypatch.setattr(restore, "fetch_needed_binlogs", lambda *_: None)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=1 << 40))
    for request, later in (({"backup": "full-1"}, 2), ({}, 0), ({"gtid": "1-11-5000"}, 0)):
        plan, _ = restore.prepare_plan(SETTINGS, DATABASE, repository, request)  # type: ignore[arg-type]
        assert plan["later"] == later
        assert ("not applied" in " ".join(plan_lines(plan))) == bool(later)


@pytest.mark.parametrize(("position", "new"), [(f"{OTHER}:1-20", True), (f"{GROUP}:1-88,{OTHER}:1-2", False)])
def test_fetch_from_a_new_database_reports_the_end_of_the_earlier_data(
    position: str, new: bool, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    """If the database is new, the error of a binary log download says how to restore the lost database.

    In the second test case, a failover lost two transactions. That is only a gap in the binary logs, not a new
    database, so the error has no such hint.
    """
    rows = [
        Backup("f", "main", "full", 1.0, "db1", engine="mysql", position=f"{GROUP}:1-50"),
        Backup("b", "main", "binlogs", 2.0, "db1", start=f"{GROUP}:1-50", position=f"{GROUP}:1-90"),
    ]
    repository.rows = [{"id": backup.id, "tags": backup_tags(backup)} for backup in rows]
    source = Source(position)
    source.state["history"] = position
    for module in (copies, commands, binlogs):
        monkeypatch.setattr(module, "query_states", lambda *_: ({source: source.state}, []))
    with pytest.raises(RefusedError, match="a full copy was made") as caught:
        commands.fetch_binlogs(SETTINGS, {**DATABASE, "engine": "mysql"}, repository)  # type: ignore[arg-type]
    assert (f"cluster restore main --to cluster --at {GROUP}:1-90" in str(caught.value)) == new


def test_latest_state_is_ambiguous_after_a_replacement(
    repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A restore without a target position is refused until the lost database's backups expire.

    Until then, "the latest state" could mean that of the lost database or that of the new database.
    """
    add_lost_backups(repository)
    fake_source(monkeypatch, "1-11-20")
    monkeypatch.setattr(restore, "fetch_needed_binlogs", lambda *_: None)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=1 << 40))
    with pytest.raises(RefusedError):
        commands.copy_full(SETTINGS, DATABASE, repository)  # type: ignore[arg-type]
    with pytest.raises(RefusedError, match="main was replaced by a new database"):
        restore.prepare_plan(SETTINGS, DATABASE, repository, {})  # type: ignore[arg-type]
    for request, settings in (({"gtid": "1-11-9000"}, SETTINGS), ({}, {"keep": {"binlogs_seconds": -1}})):
        assert restore.prepare_plan(settings, DATABASE, repository, request)  # type: ignore[arg-type]


def test_end_of_the_lost_data_is_given_as_a_time_if_its_gtids_were_reused(repository: FakeRepository) -> None:
    add_lost_backups(repository)
    mark = Backup("m", "main", "restored", time.time() - HOUR, "db1", until=0.0, replaced=True)
    new = Backup("f2", "main", "full", time.time(), "db1", position="1-11-9500", history="m")
    between = Backup("f1", "main", "full", time.time(), "db1", position="1-11-20", history="m")
    backups, _ = repository.snapshots()
    assert replaced.last_point_before([*backups, mark, between], mark) == "1-11-9000"
    assert replaced.last_point_before([*backups, mark, between, new], mark) == "1970-01-01T00:00:00+00:00"


@pytest.mark.parametrize(
    ("copied", "fetched", "position", "expected"),
    [
        ("1-1-50", "1-1-90", "1-2-20", True),
        ("1-1-50", "1-1-90", "1-2-60", True),
        ("1-1-50", "1-1-90", "1-2-90", False),
        (f"{GROUP}:1-50", f"{GROUP}:1-90", f"{OTHER}:1-200", True),
        (f"{GROUP}:1-50", f"{GROUP}:1-90", f"{GROUP}:1-88,{OTHER}:1-200", False),  # a failover lost two writes
    ],
)
def test_a_database_that_lacks_the_data_of_its_backups_counts_as_replaced(
    copied: str, fetched: str, position: str, expected: bool
) -> None:
    backups = [
        Backup("f", "main", "full", 1.0, "db1", position=copied),
        Backup("b", "main", "binlogs", 2.0, "db1", start=copied, position=fetched),
    ]
    node: Any = Source(position)
    assert replaced.is_replaced({node: node.state}, backups, "main") == expected
    assert not replaced.is_replaced({}, backups, "main")
    assert not replaced.is_replaced({node: {**node.state, "fit": False}}, backups, "main"), "it may be copying"
    recent = [Backup("f", "main", "full", time.time(), "db1", position=copied)]
    assert not replaced.is_replaced({node: node.state}, recent, "main"), "the node may lag"
