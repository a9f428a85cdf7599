"""The guard that disconnects a replica from a primary that may be replaced."""

from types import SimpleNamespace

import pytest

from cluster_node.redis import replica_guard, sentinels
from cluster_node.redis.connection import AnswerError, UnreachableError
from cluster_node.redis.live_settings import ACCOUNT, EXCEPT, is_set_by_a_guard
from cluster_node.redis.replica_guard import Pings, check
from cluster_node.redis.sentinels import View
from cluster_node.redis.settings import Settings

NODES = {"c1": "c1", "c2": "c2", "c3": "c3"}
SETTINGS = Settings("sessions", "redis", "c2", 6379, NODES, NODES, "", "", "", False, "", "cluster", [])
FINE, WAITING, REPLACING = View(1, "c1"), View(1, "c1", answers=False), View(1, "c1", False, replacing=True)
STOPPED, CUT_OFF = ConnectionRefusedError(), UnreachableError()


def result(value):
    if isinstance(value, Exception):
        raise value
    return value


class Replica:
    """The server of c2, which follows c1, and what it hears from the other nodes."""

    def __init__(self):
        self.follows, self.account, self.linked = "c1", "cluster", True
        self.login, self.ping, self.views = "OK", "PONG", [FINE] * 3
        self.pings = Pings(SETTINGS)

    def call(self, *words):
        if words[:2] == ("CONFIG", "SET"):
            self.account = words[3]
        elif words[:2] == ("CLIENT", "KILL"):
            self.linked = False
        return [ACCOUNT, self.account]

    def connect(self, *_):
        result(self.login)
        return SimpleNamespace(call=lambda _: result(self.ping), close=lambda: None)

    def is_blocked(self):
        check(SETTINGS, self, self.pings)
        return self.account != "cluster"


@pytest.fixture
def replica(monkeypatch):
    found = Replica()
    monkeypatch.setattr(replica_guard, "PERIOD", 0)
    monkeypatch.setattr(replica_guard, "read", lambda _: found)
    monkeypatch.setattr(replica_guard, "Connection", found.connect)
    monkeypatch.setattr(sentinels, "view", lambda _settings, node, **_: result(found.views[int(node[1]) - 1]))
    return found


@pytest.fixture
def blocked(replica):
    replica.ping = TimeoutError()
    assert replica.is_blocked()
    replica.ping = "PONG"
    return replica


@pytest.mark.parametrize(
    ("step", "answer", "disconnects"),
    [
        ("ping", "PONG", False),
        ("ping", TimeoutError(), True),
        ("ping", AnswerError("MISCONF"), True),
        ("ping", ConnectionError("the connection was closed"), False),
        ("login", CUT_OFF, True),
        ("login", STOPPED, False),
        ("login", AnswerError("WRONGPASS"), False),
        ("login", OSError("certificate has expired"), False),
    ],
)
def test_a_replica_disconnects_only_from_a_failing_primary(replica, step, answer, disconnects):
    setattr(replica, step, answer)
    assert replica.is_blocked() == disconnects
    assert replica.linked != disconnects


@pytest.mark.parametrize(
    ("views", "reconnects"),
    [
        ([FINE, FINE, FINE], True),
        ([FINE, FINE, WAITING], True),
        ([FINE, FINE, CUT_OFF], True),
        ([FINE, FINE, View(0, "c3")], True),
        ([STOPPED, STOPPED, STOPPED], True),
        ([FINE, WAITING, WAITING], False),
        ([CUT_OFF, FINE, CUT_OFF], False),
        ([FINE, FINE, REPLACING], False),
        ([FINE, FINE, View(2, "c3")], False),
    ],
)
def test_a_replica_reconnects_only_if_the_sentinels_keep_the_primary(blocked, views, reconnects):
    blocked.views = views
    assert blocked.is_blocked() != reconnects


def test_a_replica_does_not_reconnect_before_the_sentinels_notice_the_failure(blocked):
    blocked.ping, blocked.linked = TimeoutError(), True
    assert blocked.is_blocked()
    assert not blocked.linked


@pytest.mark.parametrize("primary", ["", "c3"])
def test_a_failover_ends_the_block(blocked, primary):
    blocked.follows, blocked.linked = primary, True
    assert not blocked.is_blocked()
    assert blocked.linked


def test_a_reload_does_not_end_the_block():
    assert is_set_by_a_guard(SETTINGS, ACCOUNT, f"{EXCEPT}c1")
    assert not is_set_by_a_guard(SETTINGS, ACCOUNT, "nobody")
