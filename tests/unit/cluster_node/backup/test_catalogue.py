"""Backups that a restore needs, and backups that can be deleted.

A "copy" is a full or incremental backup, and a "fetch" is a download of binary logs. The "restore period" is the
recent time span in which every moment must be restorable.
"""

from dataclasses import replace

import pytest

from cluster_node.backup.backup import (
    Backup,
    BrokenBackupError,
    backup_tags,
    parse_snapshots,
    unfinished_snapshots,
    unfinished_tags,
)
from cluster_node.backup.catalogue import (
    binlogs_after,
    copy_before,
    copy_chain,
    fetched_position,
    latest_copy,
)
from cluster_node.backup.restore_plan import choose_plan
from cluster_node.backup.retention import expired_backups
from cluster_node.base.errors import RefusedError

FULL = Backup("f1", "main", "full", 100.0, "db2", lineage="x", to_lsn=10, position="1-1-100", seconds=5)
FIRST = Backup(
    "i1", "main", "incremental", 200.0, "db2", base="f1", lineage="x", from_lsn=10, to_lsn=20, position="1-1-200"
)
SECOND = replace(FIRST, id="i2", at=300.0, base="i1", from_lsn=20, to_lsn=30, position="1-2-300")
LOGS = [
    Backup(f"b{n}", "main", "binlogs", 100.0 + n, "db3", start=f"1-1-{n - 60}", position=f"1-1-{n}")
    for n in (150, 200, 250, 300, 350)
]
ALL = sorted([FULL, FIRST, SECOND, *LOGS], key=lambda each: each.at)


def snapshot(backup: Backup, name: str) -> dict:
    return {"id": name, "tags": backup_tags(backup)}


def ids(backups: list[Backup]) -> list[str]:
    return [backup.id for backup in backups]


def test_tags_describe_a_backup() -> None:
    backups, others = parse_snapshots([snapshot(FIRST, "s1"), {"id": "s2", "tags": ["part", "database:main"]}])
    assert backups == [replace(FIRST, snapshot="s1")]
    assert [name for name, _ in others] == ["s2"]
    assert not any("," in tag for tag in backup_tags(FIRST))


def test_unfinished_snapshot_is_not_a_backup() -> None:
    unfinished_backup = unfinished_tags(replace(FULL, id="f2"), "r1")
    backups, others = parse_snapshots([{"id": "s1", "tags": unfinished_backup}, {"id": "s2"}])
    assert backups == []
    assert unfinished_snapshots(others, "main", ("full", "incremental")) == ["s1"]
    assert unfinished_snapshots(others, "main", ("binlogs",)) == []
    assert unfinished_snapshots(others, "other", ("full",)) == []


def test_chain_begins_with_a_full_copy() -> None:
    assert ids(copy_chain(ALL, SECOND)) == ["f1", "i1", "i2"]
    assert ids(copy_chain(ALL, FULL)) == ["f1"]


@pytest.mark.parametrize(
    ("broken", "error"),
    [
        ([FULL, SECOND], "builds on i1, which is not in the repository"),
        ([FULL, replace(FIRST, to_lsn=19), SECOND], "does not begin where i1 ends"),
        ([FULL, replace(FIRST, lineage="y"), SECOND], "does not begin where"),
    ],
    ids=["missing", "another end", "other data files"],
)
def test_broken_chain_is_reported(broken: list[Backup], error: str) -> None:
    with pytest.raises(BrokenBackupError, match=error):
        copy_chain(broken, SECOND)


def test_only_binlogs_between_the_copy_and_the_target_are_selected() -> None:
    assert ids(binlogs_after(ALL, "main", "1-1-200")) == ["b250", "b300", "b350"]
    assert ids(binlogs_after(ALL, "main", "1-1-200", "1-1-240")) == ["b250"]
    assert binlogs_after(ALL, "main", "1-1-200", "1-9-200") == []


def test_missing_binlogs_are_reported() -> None:
    with_gap = [backup for backup in ALL if backup.id != "b250"]
    with pytest.raises(
        BrokenBackupError, match=r"b300 begins after 1-1-240, but the backups before it end at 1-1-200"
    ):
        binlogs_after(with_gap, "main", "1-1-200", "1-1-300")
    with pytest.raises(BrokenBackupError, match="the backups end at 1-1-350, before 1-1-351"):
        binlogs_after(ALL, "main", "1-1-200", "1-1-351")


def test_gap_before_the_copy_is_ignored() -> None:
    assert ids(binlogs_after([backup for backup in ALL if backup.id != "b150"], "main", "1-1-300")) == ["b350"]


def test_the_last_copy_before_a_time_or_position_is_chosen() -> None:
    assert copy_before(ALL, "main", timestamp=250.0).id == "i1"
    assert copy_before(ALL, "main", timestamp=105.0).id == "f1"
    assert copy_before(ALL, "main", position="1-7-299").id == "i1"
    with pytest.raises(BrokenBackupError, match="no copy of main from before"):
        copy_before(ALL, "main", timestamp=104.0)
    with pytest.raises(BrokenBackupError, match="no copy of other"):
        copy_before(ALL, "other")


def test_next_fetch_starts_after_the_last_binlogs_or_else_after_the_first_copy() -> None:
    assert fetched_position(ALL, "main") == "1-1-350"
    assert fetched_position([*ALL[:-1], replace(FIRST, at=900.0, position="1-1-900")], "main") == "1-1-300"
    assert fetched_position([FULL, FIRST], "main") == "1-1-100"
    assert fetched_position(LOGS, "main") == ""


def test_incremental_copies_expire_with_their_base() -> None:
    later = replace(FULL, id="f2", at=400.0, position="1-2-400")
    expired = expired_backups([*ALL, later], "main", {"f2"}, since=500.0)
    assert set(ids(expired)) == {"f1", "i1", "i2", "b150", "b200", "b250", "b300"}
    assert expired_backups([*ALL, later], "main", {"f1", "f2"}, since=150.0) == []


def test_binlogs_are_kept_for_the_restore_period() -> None:
    expired = expired_backups(ALL, "main", {"f1"}, since=250.0)
    assert ids(expired) == ["b150", "b200"]


def test_next_fetch_continues_after_weeks_without_writes() -> None:
    """After weeks without writes, deleting expired backups does not move the start of the next fetch back.

    A fetch from an old backup's position would fail, because the nodes have already purged those binary logs.
    """
    idle_copies = [replace(FULL, id=f"f{at}", at=float(at), position="1-1-350") for at in (400, 500, 600)]
    expired = expired_backups([*ALL, *idle_copies], "main", {"f1", "f600"}, since=550.0)
    kept = [backup for backup in [*ALL, *idle_copies] if backup not in expired]
    assert fetched_position(kept, "main") == "1-1-350"
    assert ids(binlogs_after(kept, "main", "1-1-350")) == []


def test_other_databases_are_not_affected() -> None:
    other = replace(FULL, id="f9", database="other")
    later = replace(FULL, id="f2", at=400.0, position="1-2-400")
    expired = expired_backups([*ALL, other, later], "main", {"f2"}, since=500.0)
    assert "f9" not in ids(expired)
    assert {"f1", "i1", "i2"} <= set(ids(expired))


def test_first_copy_of_the_restore_period_is_kept() -> None:
    """The copy that is needed to restore the start of the restore period does not expire.

    The retention policy alone would keep only the last copy of a day, which cannot restore an earlier moment.
    """
    later = replace(FULL, id="f2", at=400.0, position="1-2-400")
    expired = expired_backups([*ALL, later], "main", {"f2"}, since=150.0)
    assert expired == []


def test_last_full_copy_stays() -> None:
    """The last full copy is kept even if it is older than the restore period and the policy keeps no copy."""
    later = replace(FULL, id="f2", at=400.0, position="1-2-400")
    expired = expired_backups([*ALL, later], "main", (), since=900.0)
    assert "f1" in ids(expired)
    assert "f2" not in ids(expired)


RESTORE_MARK = Backup("m1", "main", "restored", 500.0, "db1", until=490.0)
NEW_FULL = replace(FULL, id="f2", at=600.0, position="1-2-140", history="m1")
NEW_LOGS = [replace(LOGS[0], id=f"c{n}", at=600.0 + n, start=f"1-2-{n - 60}", position=f"1-2-{n}", history="m1")
         for n in (200, 260)]  # fmt: skip
BOTH_HISTORIES = [*ALL, RESTORE_MARK, NEW_FULL, *NEW_LOGS]


def test_binlogs_belong_to_one_history() -> None:
    """Binary logs from before a restore are never mixed with those from after the restore.

    A restore starts a new "history" of backups, in which the same sequence numbers belong to different
    transactions.
    """
    assert ids(binlogs_after(BOTH_HISTORIES, "main", "1-1-100", history="")) == [
        "b150",
        "b200",
        "b250",
        "b300",
        "b350",
    ]
    assert ids(binlogs_after(BOTH_HISTORIES, "main", "1-2-140")) == ["c200", "c260"]
    assert fetched_position(BOTH_HISTORIES, "main") == "1-2-260"
    assert fetched_position([*ALL, RESTORE_MARK], "main") == ""
    assert latest_copy([*ALL, RESTORE_MARK], "main") is None


def test_a_point_in_time_selects_the_history_that_was_current_then() -> None:
    assert copy_before(BOTH_HISTORIES, "main", timestamp=450.0).id == "i2"
    assert copy_before(BOTH_HISTORIES, "main", timestamp=700.0).id == "f2"
    assert copy_before(BOTH_HISTORIES, "main").id == "f2"
    with pytest.raises(BrokenBackupError, match=r"from before .* and none since it was restored \(m1\)"):
        copy_before(BOTH_HISTORIES, "main", timestamp=550.0)


def test_position_is_searched_in_the_latest_history_first() -> None:
    assert copy_before(BOTH_HISTORIES, "main", position="1-2-250").id == "f2"
    assert copy_before(BOTH_HISTORIES, "main", position="1-1-340").id == "i2"
    assert copy_before(BOTH_HISTORIES, "main", position="1-1-120").id == "f1"


def test_earlier_history_is_kept_for_the_restore_period() -> None:
    assert expired_backups(BOTH_HISTORIES, "main", {"f2"}, since=150.0) == []
    assert set(ids(expired_backups(BOTH_HISTORIES, "main", {"f2"}, since=900.0))) == set(ids(ALL))


def test_deleted_logs_of_an_earlier_history_are_detected() -> None:
    last = replace(SECOND, id="i3", at=460.0, base="i2", from_lsn=30, to_lsn=40, position="1-1-350")
    backups = sorted([*BOTH_HISTORIES, last], key=lambda backup: backup.at)
    deleted = expired_backups(backups, "main", {"f1", "f2"}, since=900.0)
    remaining = [backup for backup in backups if backup not in deleted]
    with pytest.raises(BrokenBackupError, match="binlogs are missing"):
        binlogs_after(remaining, "main", FULL.position, history="", timestamp=190.0)


@pytest.mark.parametrize("point", [{"at": "1970-01-01 00:03:00"}, {"gtid": "1-1-150"}])
def test_a_named_copy_must_be_older_than_the_restore_target(point: dict[str, str]) -> None:
    assert ids(choose_plan({"name": "main"}, ALL, {"backup": "f1", **point}).copies) == ["f1"]
    with pytest.raises(RefusedError, match="i1 is newer than the restore target"):
        choose_plan({"name": "main"}, ALL, {"backup": "i1", **point})


def test_gap_after_the_target_time_is_ignored() -> None:
    """b300 is missing, but earlier points in time can be restored."""
    with_gap = [backup for backup in ALL if backup.id != "b300"]
    assert ids(binlogs_after(with_gap, "main", "1-1-100", timestamp=320.0)) == ["b150", "b200", "b250"]
    assert ids(binlogs_after(with_gap, "main", "1-1-100", timestamp=349.0)) == ["b150", "b200", "b250"]
    with pytest.raises(BrokenBackupError, match="b350 begins after 1-1-290"):
        binlogs_after(with_gap, "main", "1-1-100", timestamp=351.0)
