"""A restart of a MariaDB replica loses no received changes, and keeps its delay."""

from collections.abc import Callable
from pathlib import Path

import pytest

from cluster_node.replication import paths
from cluster_node.replication.mariadb import relay_log, resume
from cluster_node.replication.resume import resume as after_start
from tests.unit.cluster_node.replication.conftest import Node
from tests.unit.cluster_node.replication.fake_server import Server

Restart = Callable[[Server], list[tuple[str, str]]]


@pytest.fixture
def restart(node: Node, monkeypatch: pytest.MonkeyPatch) -> Restart:
    """Return a function that restarts a replica with a relay log.

    That function returns the relay logs that the program applied directly, as (start position, file content).
    """
    applied: list[tuple[str, str]] = []
    data = Path(paths.DATA)
    (data / "relay.000001").write_text("received")
    (data / "relay.index").write_text("./relay.000001\n")
    monkeypatch.setattr(resume, "STUCK_SECONDS", 0.3)
    monkeypatch.setattr(resume, "source_position", lambda _: "7-1-9")
    monkeypatch.setattr(
        relay_log,
        "apply",
        lambda start, files: applied.extend((start, Path(file).read_text()) for file in files) or "",
    )

    def run(server: Server) -> list[tuple[str, str]]:
        node(server)
        assert after_start() == {"told": ""}
        assert not Path(relay_log.saved_folder()).exists()
        return applied

    return run


def test_a_delayed_replica_keeps_its_delay(restart: Restart) -> None:
    server = Server(delay=3600, received=("", "", "7-1-2", "7-1-5", "7-1-9"))
    assert restart(server) == []
    assert server.executed == ["START SLAVE"]


class RelayLogDeletingServer(Server):
    """A server that deletes its relay log when replication starts, as MariaDB does."""

    def execute(self, sql: str, *values: object) -> None:
        super().execute(sql, *values)
        if sql == "START SLAVE":
            (Path(paths.DATA) / "relay.000001").unlink(missing_ok=True)


def test_changes_that_the_source_does_not_send_again_are_applied(restart: Restart) -> None:
    server = RelayLogDeletingServer(delay=3600, received=("7-1-4",))
    assert restart(server) == [("7-1-2", "received")]
    assert server.executed == ["START SLAVE", "STOP SLAVE", "START SLAVE"]


@pytest.mark.parametrize("delay", [3600, 0])
def test_a_replica_without_a_source_applies_its_relay_log(
    restart: Restart, monkeypatch: pytest.MonkeyPatch, delay: int
) -> None:
    monkeypatch.setattr(resume, "source_position", lambda _: None)
    assert restart(Server(delay=delay)) == [("7-1-2", "received")]
