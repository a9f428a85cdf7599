"""Backups of MySQL, whose positions are GTID sets.

The exact position of a full backup ("copy") is unknown. It lies between the backup's start and end positions.
"""

from dataclasses import replace

import pytest

from cluster_node.backup.backup import Backup, BrokenBackupError
from cluster_node.backup.catalogue import binlogs_after, copy_before, fetched_position, replay_start
from cluster_node.backup.retention import expired_backups

A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"


def full_copy(name: str, at: float, start: int, end: int) -> Backup:
    return Backup(
        name,
        "main",
        "full",
        at,
        "db2",
        engine="mysql",
        start=f"{A}:1-{start}",
        position=f"{A}:1-{end}",
        seconds=5,
    )


def logs(name: str, at: float, after: str, position: str) -> Backup:
    return Backup(
        name, "main", "binlogs", at, "db3", engine="mysql", start=f"{A}:{after}", position=f"{A}:{position}"
    )


FULL = full_copy("f1", 100.0, 90, 110)
BINLOGS = [
    logs("b1", 101.0, "1-90", "1-100"),  # ends between the copy's start and end positions
    logs("b2", 160.0, "1-100", "1-150:152"),  # nodes of a group commit in different orders
    logs("b3", 220.0, "1-149", "1-200"),
    logs("b4", 280.0, "1-200", "1-250"),
]
LATER = full_copy("f2", 300.0, 260, 270)
ALL = [FULL, *BINLOGS, LATER]


def ids(backups: list[Backup]) -> list[str]:
    return [backup.id for backup in backups]


def test_logs_begin_at_the_start_position_of_the_copy() -> None:
    assert ids(binlogs_after(ALL, "main", replay_start(FULL))) == ["b1", "b2", "b3", "b4"]
    assert ids(binlogs_after(ALL, "main", replay_start(FULL), f"{A}:1-120")) == ["b1", "b2"]
    with_gap = [backup for backup in ALL if backup.id != "b1"]
    with pytest.raises(BrokenBackupError, match="b2 begins after"):
        binlogs_after(with_gap, "main", replay_start(FULL))


def test_copy_that_may_contain_later_changes_is_not_used() -> None:
    assert copy_before(ALL, "main", position=f"{A}:1-269").id == "f1"
    assert copy_before(ALL, "main", position=f"{A}:1-270").id == "f2"
    with pytest.raises(BrokenBackupError, match="no copy of main from before"):
        copy_before(ALL, "main", position=f"{A}:1-109")


def test_first_fetch_begins_at_the_start_position_of_the_copy() -> None:
    assert fetched_position([FULL], "main") == f"{A}:1-90"
    assert fetched_position(ALL, "main") == f"{A}:1-250"


def test_binlogs_reach_a_target_with_transactions_of_another_primary() -> None:
    after = replace(BINLOGS[-1], id="b5", at=400.0, start=f"{A}:1-250", position=f"{A}:1-250,{B}:1-9")
    assert ids(binlogs_after([*ALL, after], "main", LATER.start)) == ["b5"]
    target = f"{A}:1-250,{B}:1-3"
    assert ids(binlogs_after([*ALL, after], "main", f"{A}:1-200", target)) == ["b4", "b5"]
    with pytest.raises(BrokenBackupError, match="binlogs are missing"):
        binlogs_after([*ALL, after], "main", f"{A}:1-200", f"{B}:10")


def test_needed_binlogs_are_kept() -> None:
    expired = expired_backups(ALL, "main", {"f1"}, since=100.0)
    assert ids(expired) == ["f2"], "b1 is needed, as it ends between the copy's start and end positions"
    assert set(ids(expired_backups(ALL, "main", {"f2"}, since=500.0))) == {"f1", "b1", "b2", "b3"}
