"""Statements for MariaDB replicas."""

import pytest

from cluster_node.replication.engines import ENGINES
from cluster_node.replication.mariadb import relay_log
from tests.unit.cluster_node.replication.fake_server import Server


def test_the_relay_log_is_applied_before_it_is_deleted(monkeypatch: pytest.MonkeyPatch) -> None:
    server = Server(delay=3600)
    monkeypatch.setattr(relay_log, "files", lambda: ["relay.000001"])
    monkeypatch.setattr(
        relay_log, "apply", lambda start, files: server.executed.append(f"{files} after {start}") or ""
    )
    assert ENGINES["mariadb"].apply_without_delay(server) == ""  # type: ignore[arg-type]
    assert server.executed[:2] == ["STOP SLAVE", "['relay.000001'] after 7-1-2"]
    assert not any(sql.startswith(("START", "CHANGE")) for sql in server.executed)
