"""A standby server gets a source to replicate from, and its replication is corrected only if needed.

A standby server (a "copy" in the test names) is a replica for local use, which can have a delay.
"""

import json
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.standby import follow

RUNNING = ReplicaStatus("192.0.2.1", 3306, 60, True, "Yes", "Yes", 0, "", "", 60, "7-1-9")


@pytest.mark.parametrize(
    ("current", "held", "statements"),
    [
        (None, False, []),
        (RUNNING, False, []),
        (replace(RUNNING, delay=0), False, ["STOP SLAVE", "CHANGE MASTER TO master_delay = 60", "START SLAVE"]),
        (replace(RUNNING, delay=0, sql="No"), True, []),
        (replace(RUNNING, io="No", sql="No"), False, ["START SLAVE"]),
        (replace(RUNNING, io="No", sql="No"), True, ["START SLAVE IO_THREAD"]),
        (replace(RUNNING, io="Connecting"), False, []),
        (replace(RUNNING, sql="No"), True, []),
        (replace(RUNNING, sql="No", sql_error="no such row"), False, []),  # an operator must decide
    ],
)
def test_replication_is_corrected_only_if_necessary(
    current: ReplicaStatus | None, held: bool, statements: list[str]
) -> None:
    assert follow.corrective_statements(current, 60, held) == statements


class Server:
    """A fake standby server at the given GTID position."""

    def __init__(self, position: str) -> None:
        self.position, self.executed = position, list[str]()

    def value(self, _sql: str) -> str:
        return self.position

    def execute(self, sql: str, *values: object) -> None:
        self.executed.append(sql.replace("%s", "{}").format(*values))


def test_a_new_copy_starts_at_its_own_position_without_local_transactions(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (home / "data").mkdir()
    mark = home / "data/cluster-copy.json"
    mark.write_text(json.dumps({"position": "7-1-4,91-3-2"}))
    source: Any = SimpleNamespace(name="db2", address="192.0.2.2", get_json=lambda _: {"position": "92-2-5,7-1-9"})
    database = {"name": "main", "port": 3306, "passwords": ["one"], "delay": 60, "domain": 7}
    settings = {"user": "cluster_replication", "authority": "ca.pem"}
    monkeypatch.setattr(follow, "replica_status", lambda _: None)
    server: Any = Server("7-1-1")
    follow.change_source(server, settings, database, source)
    assert server.executed[0] == "SET GLOBAL gtid_slave_pos = 7-1-4,92-2-5"
    for option in ("master_host = 192.0.2.2", "master_delay = 60", "do_domain_ids = (7)"):
        assert option in server.executed[1]
    assert not mark.exists()
    monkeypatch.setattr(follow, "replica_status", lambda _: RUNNING)
    server = Server("7-1-6,92-2-5")
    follow.change_source(server, settings, database, source)
    assert server.executed[:2] == ["STOP SLAVE", "SET GLOBAL gtid_slave_pos = 7-1-6,92-2-5"]


@pytest.mark.usefixtures("home")
def test_a_copy_applies_nothing_twice_if_its_former_source_still_sends(monkeypatch):
    class Applying(Server):
        def execute(self, sql, *values):
            if sql == "STOP SLAVE":
                self.position = "7-1-8"
            super().execute(sql, *values)

    source = SimpleNamespace(name="db2", address="192.0.2.2", get_json=lambda _: {"position": "7-1-9"})
    database = {"name": "main", "port": 3306, "passwords": ["one"], "delay": 0, "domain": 7}
    monkeypatch.setattr(follow, "replica_status", lambda _: RUNNING)
    server = Applying("7-1-6")
    follow.change_source(server, {"user": "cluster_replication", "authority": "ca.pem"}, database, source)
    assert server.executed[:2] == ["STOP SLAVE", "SET GLOBAL gtid_slave_pos = 7-1-8"]
