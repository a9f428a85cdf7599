"""The replica guard is a program that disconnects a replica if the Sentinels might replace its primary."""

from types import SimpleNamespace

import pytest

from cluster_node.redis import replica_guard, sentinels
from cluster_node.redis.connection import AnswerError, UnreachableError
from cluster_node.redis.live_settings import ACCOUNT_SETTING, EXCEPT_PREFIX, is_set_by_a_guard
from cluster_node.redis.replica_guard import Pinger, check
from cluster_node.redis.sentinels import SentinelView
from cluster_node.redis.settings import Settings

NODES = {"c1": "c1", "c2": "c2", "c3": "c3"}
SETTINGS = Settings("sessions", "redis", "c2", 6379, NODES, NODES, "", "", "", False, "", "cluster", [])
HEALTHY, WAITING, REPLACING = (
    SentinelView(1, "c1"),
    SentinelView(1, "c1", answers=False),
    SentinelView(1, "c1", False, replacing=True),
)
STOPPED, CUT_OFF = ConnectionRefusedError(), UnreachableError()


def return_or_raise(value):
    if isinstance(value, Exception):
        raise value
    return value


class Replica:
    """The server of c2, which replicates from c1, and the replies that it gets from the other nodes."""

    def __init__(self):
        self.follows, self.account, self.linked = "c1", "cluster", True
        self.login, self.ping, self.views = "OK", "PONG", [HEALTHY] * 3
        self.pings = Pinger(SETTINGS)

    def call(self, *args):
        if args[:2] == ("CONFIG", "SET"):
            self.account = args[3]
        elif args[:2] == ("CLIENT", "KILL"):
            self.linked = False
        return [ACCOUNT_SETTING, self.account]

    def connect(self, *_):
        return_or_raise(self.login)
        return SimpleNamespace(call=lambda _: return_or_raise(self.ping), close=lambda: None)

    def is_blocked(self):
        check(SETTINGS, self, self.pings)
        return self.account != "cluster"


@pytest.fixture
def replica(monkeypatch):
    fake = Replica()
    monkeypatch.setattr(replica_guard, "PERIOD", 0)
    monkeypatch.setattr(replica_guard, "read_config", lambda _: {ACCOUNT_SETTING: "cluster"})
    monkeypatch.setattr(replica_guard, "read_state", lambda _: fake)
    monkeypatch.setattr(replica_guard, "Connection", fake.connect)
    monkeypatch.setattr(
        sentinels, "read_view", lambda _settings, node, **_: return_or_raise(fake.views[int(node[1]) - 1])
    )
    return fake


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
        ([HEALTHY, HEALTHY, HEALTHY], True),
        ([HEALTHY, HEALTHY, WAITING], True),
        ([HEALTHY, HEALTHY, CUT_OFF], True),
        ([HEALTHY, HEALTHY, SentinelView(0, "c3")], True),
        ([STOPPED, STOPPED, STOPPED], True),
        ([HEALTHY, WAITING, WAITING], False),
        ([CUT_OFF, HEALTHY, CUT_OFF], False),
        ([HEALTHY, HEALTHY, REPLACING], False),
        ([HEALTHY, HEALTHY, SentinelView(2, "c3")], False),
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
    assert is_set_by_a_guard(SETTINGS, ACCOUNT_SETTING, f"{EXCEPT_PREFIX}c1")
    assert not is_set_by_a_guard(SETTINGS, ACCOUNT_SETTING, "nobody")
