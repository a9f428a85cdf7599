"""The position from which a single restored node rejoins the other nodes of its database."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_node.backup import galera, shared_position
from cluster_node.backup.backup import Backup
from cluster_node.backup.mysql import MySQL
from cluster_node.base.errors import RefusedError

GROUP, OTHER = "e17933a0-eb61-11f1-88da-abb6e7012816", "11111111-2222-3333-4444-555555555555"
GALERA = {"name": "main", "engine": "mariadb", "mode": "galera", "domain": 9}
# Output of mariadb-binlog 10.11, without row events: transactions, DDL, and a transaction of another domain.
BINLOG_OUTPUT = """#261128 19:29:28 server id 7  end_log_pos 2305 CRC32 0xe1bb24df 	GTID 9-7-10 trans
#261128 19:29:28 server id 7  end_log_pos 2478 CRC32 0xe1abc5e9 	Xid = 13
#261128 19:29:28 server id 7  end_log_pos 2520 CRC32 0xf1c92a1a 	GTID 9-7-11 trans
#261128 19:29:28 server id 7  end_log_pos 2693 CRC32 0x50b2edf1 	Xid = 14
#261128 19:29:28 server id 7  end_log_pos 2735 CRC32 0xe32810a1 	GTID 9-7-12 ddl
#261128 19:29:28 server id 3  end_log_pos 2888 CRC32 0x4013fbdb 	GTID 3-3-1 trans
#261128 19:29:28 server id 3  end_log_pos 3061 CRC32 0x0e7aa428 	Xid = 999
"""


def test_the_last_transaction_with_a_seqno_is_found() -> None:
    assert galera.find_last_seqno(BINLOG_OUTPUT.splitlines(), 9) == ("9-7-11", 14)
    assert galera.find_last_seqno(BINLOG_OUTPUT.splitlines(), 3) == ("3-3-1", 999)
    assert galera.find_last_seqno(BINLOG_OUTPUT.splitlines()[4:5], 9) is None


def test_the_xid_encodes_the_group_the_seqno_and_the_gtid() -> None:
    """The XID has the format from which MariaDB recovers its Galera position.

    The XID in the assertion was checked against a real MariaDB 10.11. After a transaction with that XID, the
    server printed `Recovered position: e17933a0-...:18`.
    """
    assert galera.format_xid(GROUP, 18, "166240495-173650443-15") == (
        "X'5753524550586966e17933a0eb6111f188daabb6e70128161200000000000000efa0e8090bb2590a0f00000000000000','',1"
    )


def logs(*positions: str) -> list[Backup]:
    """Return binlog backups that end at these positions."""
    return [
        Backup(f"b{number}", "main", "binlogs", float(number), "db1", position=position)
        for number, position in enumerate(positions)
    ]


@pytest.mark.parametrize(
    ("numbered", "expected"),
    [
        ({"b1": ("9-7-20", 31)}, (2, {"gtid": "9-7-20", "seqno": 31})),
        ({"b0": ("9-7-9", 12)}, (1, {"gtid": "9-7-9", "seqno": 12})),  # the last binlog backup has only DDL
        ({"b0": ("9-7-5", 12)}, (0, {"gtid": "9-7-5", "seqno": 0})),  # already in the full backup
        ({}, (0, {"gtid": "9-7-5", "seqno": 0})),
    ],
)
def test_galera_needs_a_transaction_with_a_seqno(
    monkeypatch: pytest.MonkeyPatch, numbered: dict[str, Any], expected: Any
) -> None:
    monkeypatch.setattr(shared_position, "unpack_logs", lambda _, logs, __: [SimpleNamespace(paths=logs[0].id)])
    monkeypatch.setattr(galera, "find_last_seqno_in_logs", lambda paths, _domain: numbered.get(paths))
    fetches = logs("9-7-10", "9-7-22")
    selected, position = shared_position.last_position(GALERA, None, fetches, "9-7-5")  # type: ignore[arg-type]
    assert (len(selected), position) == expected
    assert selected == fetches[: len(selected)]


def test_replicas_can_use_every_position() -> None:
    database, fetches = {**GALERA, "mode": "replication"}, logs("9-7-10", "9-7-22")
    last = shared_position.last_position
    result = last(database, None, fetches, "9-7-5")  # type: ignore[arg-type]
    assert result == (fetches, {"gtid": "9-7-22", "seqno": 0})
    assert last(database, None, [], "9-7-5") == ([], {"gtid": "9-7-5", "seqno": 0})  # type: ignore[arg-type]


@pytest.mark.parametrize(("wanted", "found", "statements"), [(31, 31, 1), (0, 12, 0), (31, 12, 1)])
def test_position_is_stored_and_checked(
    monkeypatch: pytest.MonkeyPatch, wanted: int, found: int, statements: int
) -> None:
    """The Galera position is stored in the restored data, and is then read back as a check.

    The backup is at position 12. In the first case, binary logs advance it to 31. In the second case, there are no
    binary logs, so nothing is stored. In the third case, storing 31 has no effect, which is an error.
    """
    executed: list[str] = []
    positions = iter([(GROUP, 12), (GROUP, found)])
    monkeypatch.setattr(galera, "read_position", lambda _: next(positions))
    position = {"gtid": "9-7-20", "seqno": wanted}

    def store() -> None:
        with shared_position.storing_position(GALERA, "/data", position) as finish:
            finish(SimpleNamespace(query=executed.append))  # type: ignore[arg-type]

    if wanted and found != wanted:
        with pytest.raises(RefusedError, match=f"have the position {GROUP}:12, not {GROUP}:31"):
            store()
    else:
        store()
        assert position == {"gtid": "9-7-20", "seqno": found, "group": GROUP}
    assert len(executed) == statements


@pytest.mark.parametrize("mode", ["replication", "group_replication"])
def test_mysql_server_reports_its_exact_position(monkeypatch: pytest.MonkeyPatch, mode: str) -> None:
    """With MySQL, the position that the restored server reports replaces the expected position.

    If a node's position included transactions that the node lacks, the node would never receive them.
    """
    monkeypatch.setattr(MySQL, "position", lambda *_: f"{OTHER}:1-3,{GROUP}:1-17")
    position = {"gtid": f"{GROUP}:1-20", "seqno": 0}
    database = {"engine": "mysql", "mode": mode}
    with shared_position.storing_position(database, "/data", position) as finish:
        finish(SimpleNamespace(query=None))  # type: ignore[arg-type]
    assert position == {"gtid": f"{OTHER}:1-3,{GROUP}:1-17", "seqno": 0}


@pytest.mark.parametrize(("mode", "position"), [("galera", None), ("replication", {"gtid": "9-7-1", "seqno": 0})])
def test_no_position_is_stored_in_other_cases(mode: str, position: dict[str, Any] | None) -> None:
    with shared_position.storing_position({**GALERA, "mode": mode}, "/data", position) as finish:
        finish(None)  # type: ignore[arg-type]


def test_copy_of_an_earlier_history_is_refused() -> None:
    copy = Backup("f1", "main", "full", 1.0, "db1", position="9-7-5")
    mark = Backup("m1", "main", "restored", 2.0, "db1", position="put back to 9-7-3")
    shared_position.refuse_earlier_history([copy], copy)
    with pytest.raises(RefusedError, match=r"after f1, .* 1970-01-01 00:00:02 UTC \(put back to 9-7-3\)"):
        shared_position.refuse_earlier_history([copy, mark], copy)


@pytest.mark.parametrize("found", [("other", 19), (GROUP, 18)])
def test_a_new_group_starts_at_the_next_seqno(monkeypatch: pytest.MonkeyPatch, found: tuple[str, int]) -> None:
    """The new group's seqno is higher than that of the previous group."""
    executed: list[str] = []
    positions = iter([("old", 18), (GROUP, 19), ("old", 18), found])
    monkeypatch.setattr(galera, "read_position", lambda _: next(positions))
    position = {"group": GROUP, "sequence": 2_000_000}
    with shared_position.storing_new_group("data", position, "166240495-173650443-15") as finish:
        finish(SimpleNamespace(query=executed.append))  # type: ignore[arg-type]
    assert position["seqno"] == 19
    assert executed[0] == galera.DELETE_MEMBERS_SQL
    assert galera.format_xid(GROUP, 19, "166240495-173650443-2000000") in executed[1]
    with (
        pytest.raises(RefusedError, match="have the position"),
        shared_position.storing_new_group("data", position, "1-1-15"),
    ):
        pass
