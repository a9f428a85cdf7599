"""A primary disconnects replicas that are not in the topology."""

from typing import Any

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.replication import connections
from tests.unit.cluster_node.replication.conftest import Node
from tests.unit.cluster_node.replication.fake_server import Server

DUMP = {"User": "cluster_replication", "Command": "Binlog Dump"}
ROWS = (
    DUMP | {"Id": 1, "Host": "192.0.2.2:4000"},  # a node
    DUMP | {"Id": 2, "Host": "192.0.2.7:4000"},  # a standby, which acknowledges nothing
    DUMP | {"Id": 3, "Host": "192.0.2.9:4000"},
    {"Id": 4, "Host": "192.0.2.9:4001", "User": "shop", "Command": "Sleep"},
    {"Id": 5, "Host": None, "User": "system user", "Command": "Daemon"},
)


class Primary(Server):
    """A primary with connections. `reconnect` is whether the clients come back after they were disconnected."""

    def __init__(self, *, reconnect: bool) -> None:
        super().__init__()
        self.connections, self.reconnect = list[dict[str, Any]](ROWS), reconnect

    def rows(self, _sql: str, *_: object) -> list[dict[str, Any]]:
        return list(self.connections)

    def execute(self, sql: str, *_: object) -> None:
        self.executed.append(sql)
        if not self.reconnect:
            self.connections = [row for row in self.connections if str(row["Id"]) != sql.split()[-1]]


@pytest.fixture(autouse=True)
def _short_reconnect_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connections, "RECONNECT_SECONDS", 0.2)
    monkeypatch.setattr(connections.time, "sleep", lambda _: None)


def test_an_unknown_replica_is_disconnected(node: Node) -> None:
    server = node(Primary(reconnect=False))
    assert connections.disconnect_unknown_replicas() == {"cut": ["192.0.2.9"]}
    assert server.executed == ["KILL HARD 3"]


def test_an_unknown_replica_that_reconnects_is_an_error(node: Node) -> None:
    node(Primary(reconnect=True))
    with pytest.raises(RefusedError, match=r"192\.0\.2\.9 replicates from this database, but is not one of its"):
        connections.disconnect_unknown_replicas()
