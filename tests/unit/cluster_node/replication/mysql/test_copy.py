"""After a copy, MySQL restarts. The node must not use the server before that restart, or without the copy."""

from itertools import count
from types import SimpleNamespace

import pymysql
import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.replication import service
from cluster_node.replication.mysql import copy


class Server:
    """A server that returns or raises the given values of super_read_only in turn. The last value stays."""

    def __init__(self, *values):
        self.values = list(values)

    def value(self, _sql):
        value = self.values.pop(0) if len(self.values) > 1 else self.values[0]
        if isinstance(value, Exception):
            raise value
        return value


def wait_for_restart(monkeypatch, server, *, empty=False):
    monkeypatch.setattr(copy, "time", SimpleNamespace(monotonic=count().__next__, sleep=lambda _: None))
    monkeypatch.setattr(copy, "engine", lambda: SimpleNamespace(is_unused=lambda *_: empty))
    monkeypatch.setattr(service, "wait_for_connection", lambda: server)
    monkeypatch.setattr(service, "last_messages", lambda: "the server's log")
    return copy.wait_for_restart(None)


def test_the_node_waits_while_the_server_shuts_down(monkeypatch):
    server = Server(0, pymysql.OperationalError(), 1)
    assert wait_for_restart(monkeypatch, server) is server
    assert server.values == [1]


def test_a_server_that_does_not_restart_is_refused(monkeypatch):
    with pytest.raises(RefusedError, match="did not restart after the copy\nthe server's log"):
        wait_for_restart(monkeypatch, Server(0))


def test_a_server_that_restarts_empty_is_refused(monkeypatch):
    with pytest.raises(RefusedError, match="restarted without the copy\nthe server's log"):
        wait_for_restart(monkeypatch, Server(1), empty=True)
