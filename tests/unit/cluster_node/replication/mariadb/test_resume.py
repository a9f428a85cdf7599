"""A restart of a MariaDB replica loses no received changes, and keeps its delay."""

from pathlib import Path
from typing import Any

import pytest

from cluster_node.replication import paths
from cluster_node.replication.engines import ENGINES
from cluster_node.replication.mariadb import relay_log, saved_log
from cluster_node.replication.resume import resume
from cluster_node.replication.settings import read_settings
from tests.unit.cluster_node.replication.conftest import Node
from tests.unit.cluster_node.replication.fake_server import Server

MARIADB = ENGINES["mariadb"]


class Replica(Server):
    """A restarted replica at 7-1-2 whose source is down. Like MariaDB, it deletes its relay log when it starts."""

    def __init__(self, delay: int = 3600) -> None:
        super().__init__(delay=delay, received=("",))

    def execute(self, sql: str, *values: object) -> None:
        super().execute(sql, *values)
        if sql == "START SLAVE":
            Path(paths.DATA, "relay.000001").unlink(missing_ok=True)


def receive(last: str) -> None:
    """Write a relay log. Its content stands for the GTID of its last transaction."""
    Path(paths.DATA, "relay.000001").write_text(last)
    Path(paths.DATA, "relay.index").write_text("./relay.000001\n")


def received(server: Any) -> str:
    status = MARIADB.replica_status(server)
    assert status
    return status.received


@pytest.fixture(autouse=True)
def applied(node: Node, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return the list of the relay logs that are applied without the replication threads."""
    del node
    logs: list[str] = []
    monkeypatch.setattr(relay_log, "last_transaction", lambda names: "".join(Path(x).read_text() for x in names))
    monkeypatch.setattr(relay_log, "apply", lambda _, names: logs.extend(Path(x).read_text() for x in names) or "")
    receive("7-1-9")
    return logs


def test_a_replica_without_a_delay_applies_its_relay_log(node: Node, applied: list[str]) -> None:
    server = node(Replica(delay=0))
    resume()
    assert (applied, server.executed) == (["7-1-9"], ["START SLAVE"])


def test_a_delayed_replica_keeps_its_delay_and_its_changes(node: Node, applied: list[str]) -> None:
    for _ in range(2):
        server: Any = node(Replica())
        resume()
        assert (applied, server.executed, received(server)) == ([], ["START SLAVE"], "7-1-9")
    MARIADB.apply_without_delay(server)  # as a failover does if no other node has the changes
    assert applied == ["7-1-9"]


@pytest.mark.parametrize(("last", "kept"), [("7-1-5", "7-1-9"), ("7-1-12", "7-1-12")])
def test_a_second_restart_keeps_the_log_that_goes_further(node: Node, last: str, kept: str) -> None:
    node(Replica())
    resume()
    receive(last)
    server = node(Replica())
    resume()
    assert received(server) == kept
    assert [Path(name).read_text() for name in saved_log.files()] == [kept]


def test_the_saved_log_is_deleted_when_its_changes_have_arrived_again(node: Node) -> None:
    server = node(Replica())
    resume()
    server.received = ["7-1-8"]
    assert (received(server), len(saved_log.files())) == ("7-1-9", 1)
    server.received = ["7-1-10"]
    assert (received(server), saved_log.files()) == ("7-1-10", [])


def test_a_new_source_ends_the_saved_log(node: Node) -> None:
    """The new primary may have given the same sequence numbers to other writes."""
    server: Any = node(Replica())
    resume()
    MARIADB.change_source(server, MARIADB.replica_status(server), read_settings(), "db2")
    assert (received(server), saved_log.files()) == ("", [])
