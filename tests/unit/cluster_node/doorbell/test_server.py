"""The health check reconnects after the server has restarted, but does not retry after a timeout."""

import time
from types import SimpleNamespace
from unittest.mock import MagicMock

import pymysql
import pytest

from cluster_node.doorbell import server


@pytest.mark.parametrize(("seconds", "answers"), [(0.0, True), (server.QUERY_TIMEOUT, False)])
def test_only_a_check_that_fails_at_once_is_repeated(monkeypatch, seconds, answers):
    mode = MagicMock()
    mode.state.side_effect = [pymysql.OperationalError(2013, "Lost connection"), {"read_only": "0"}]
    monkeypatch.setattr(server, "time", SimpleNamespace(monotonic=iter([0.0, seconds]).__next__))
    monkeypatch.setattr(server, "connect", MagicMock)
    monkeypatch.setattr(server, "free_bytes", lambda: 1)
    monkeypatch.setattr(server, "is_switchover_pending", lambda: False)
    database = server.Server(mode)
    database.connection = MagicMock()
    assert bool(database.state()) == answers


def test_only_a_query_that_never_ends_counts_as_stuck():
    database = server.Server(MagicMock())
    database.started_at = time.monotonic() - 2 * server.STUCK_SECONDS
    assert not database.is_stuck(), "no load balancer asks"
    with database.lock:
        assert database.is_stuck()
        database.started_at = time.monotonic()
        assert not database.is_stuck()
