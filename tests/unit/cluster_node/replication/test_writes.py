"""Stopping the writes to a primary."""

from pathlib import Path

import pymysql
import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.replication import follow, writes
from tests.unit.cluster_node.replication.conftest import Node
from tests.unit.cluster_node.replication.fake_server import Server

READ_ONLY_ON, READ_ONLY_OFF = "SET GLOBAL read_only = ON", "SET GLOBAL read_only = OFF"


class BusyServer(Server):
    """A primary with a transaction that does not end."""

    def execute(self, sql: str, *values: object) -> None:
        super().execute(sql, *values)
        if sql == READ_ONLY_ON:
            raise pymysql.OperationalError(1205, "Lock wait timeout exceeded")


@pytest.mark.parametrize("is_fenced", [False, True])
def test_writes_continue_if_they_cannot_be_stopped(
    node: Node, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, is_fenced: bool
) -> None:
    """If the server does not become read-only in time, `read_only` is switched off again.

    The exception is a fenced database (one that was deliberately made read-only), which must stay read-only.
    """
    server = node(BusyServer())
    monkeypatch.setattr(type(writes.engine()), "fence", str(tmp_path / "fenced.cnf"))
    if is_fenced:
        (tmp_path / "fenced.cnf").touch()
    with pytest.raises(RefusedError, match="did not become read-only"):
        writes.stop_writes()
    assert (READ_ONLY_OFF in server.executed) is not is_fenced


def test_a_former_primary_reports_its_position(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    """A former primary has no source until it rejoins, but a failover must still compare its position."""
    node(Server(position="7-1-2"))
    monkeypatch.setattr(type(writes.engine()), "replica_status", lambda *_: None)
    assert follow.stop_receiving() == {"received": "", "position": "7-1-2"}
