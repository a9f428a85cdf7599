"""Statements for a MySQL server that starts on restored data, or on its data from before a restore."""

import io
import json
import sys
from pathlib import Path

import pytest

from cluster_node.backup_source.exchange import mysql, service
from cluster_node.base.errors import RefusedError

A = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
USED_GTIDS = f"{A}:1-2000000"
GROUP = (mysql.GROUP_UNIT,)


class Server(mysql.MySQL):
    """A fake MySQL server that is running.

    Attributes:
        missing: The part of USED_GTIDS that the server does not have.
        refuses: Whether it fails to mark GTIDs as executed.
        exact: Whether it has the expected position.
    """

    missing, refuses, exact = f"{A}:343-2000000", False, True
    group: tuple[str, ...] = ()

    def __init__(self, data: str) -> None:
        super().__init__(data)
        self.statements: list[str] = []

    def helper_units(self) -> tuple[str, ...]:
        return self.group

    def sql(self, statements: str) -> str:
        if " AND GTID_SUBSET" in statements:
            return "1" if self.exact else "0"
        if "GTID_SUBTRACT" in statements:
            return self.missing
        if "GTID_SUBSET" in statements:
            return "0" if self.missing else "1"
        if statements.startswith("SET GLOBAL gtid_purged") and not self.refuses:
            self.missing = ""
        if statements != "SELECT 1":
            self.statements.append(statements)
        return ""

    def log(self) -> str:
        return "\n".join(self.statements)


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Server:
    monkeypatch.setattr(service, "unit_state", lambda _: "active")
    monkeypatch.setattr(mysql, "NO_REPLICATION_FILE", str(tmp_path / "barrier"))
    monkeypatch.setattr(sys, "stdin", io.StringIO(f"{USED_GTIDS}\n"))
    (tmp_path / "mysql.ibd").write_text("restored")
    return Server(str(tmp_path))


def test_first_node_of_a_group_stays_read_only_and_uses_new_gtids(server: Server) -> None:
    server.group = GROUP
    server.start_as_first()
    log = server.log()
    assert "disable_member_action" in log
    assert "REVOKE ALL PRIVILEGES" in log
    assert "RESET REPLICA" not in log, "a group keeps its channels"
    assert log.index("super_read_only = ON") < log.index(f"gtid_purged = '+{A}:343-2000000'")


def test_first_node_does_not_replicate(server: Server) -> None:
    """The first node that starts on restored data resets its replication settings.

    The backup was made on a replica, so the restored data contains the settings of that replica.
    """
    server.start_as_first()
    assert "RESET REPLICA ALL" in server.log()
    assert "disable_member_action" not in server.log()


def test_gtids_are_marked_as_executed_only_once(server: Server) -> None:
    server.missing = ""
    server.reserve_gtids()
    assert "gtid_purged" not in server.log()


def test_unmarked_gtids_are_an_error(server: Server) -> None:
    server.refuses = True
    with pytest.raises(RefusedError, match="are missing"):
        server.reserve_gtids()


def expect_position(monkeypatch: pytest.MonkeyPatch) -> None:
    text = json.dumps({"history": [f"{A}:1-342"], "group": "", "seqno": 0})
    monkeypatch.setattr(sys, "stdin", io.StringIO(text))


@pytest.mark.parametrize("group", [(), GROUP])
def test_settings_of_the_copied_server_are_removed_once(
    server: Server, monkeypatch: pytest.MonkeyPatch, group: tuple[str, ...]
) -> None:
    expect_position(monkeypatch)
    server.group = group
    server.prepare_to_join()
    log = server.log()
    assert log.startswith("STOP REPLICA; RESET REPLICA ALL") == (not group)
    assert log.index("sql_log_bin = 0") < log.index("REVOKE ALL PRIVILEGES") < log.index("super_read_only = ON")
    assert "member_action" not in log
    expect_position(monkeypatch)
    server.statements.clear()
    server.exact = False  # the server now replicates, so it is past the restored position
    server.prepare_to_join()
    assert "REPLICA" not in server.log()


def test_an_unexpected_position_is_an_error(server: Server, monkeypatch: pytest.MonkeyPatch) -> None:
    expect_position(monkeypatch)
    server.exact = False
    with pytest.raises(RefusedError, match=f"but was restored to {A}:1-342"):
        server.prepare_to_join()
    assert not Path(server.prepared_marker).exists()


def test_copy_of_another_node_is_detected(server: Server, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    expect_position(monkeypatch)
    assert server.has_restored_data()
    server.prepare_to_join()
    assert server.has_restored_data()
    copy = tmp_path / "copy"
    copy.write_text("copied")
    copy.rename(server.system_tablespace)
    assert not server.has_restored_data()
