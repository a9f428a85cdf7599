"""The site guard is a program that lets only one site of a cache accept writes.

A primary accepts writes only while it has a "lease", that is, while the Sentinels have recently confirmed that
this server is the primary.
"""

from types import SimpleNamespace

import pytest

from cluster_node.redis import site_guard
from cluster_node.redis.settings import Settings
from cluster_node.redis.site_guard import LEASE_SECONDS, MIN_REPLICAS, TOO_MANY_REPLICAS, Guard


class Node:
    """A server with the address e1, its Sentinels and its clock."""

    def __init__(self):
        self.now, self.follows, self.confirmed = 0.0, "", True
        self.config = {MIN_REPLICAS: 1}

    def call(self, _config, verb, name, value=None):
        if verb == "SET":
            self.config[name] = value
        return [name, str(self.config[name])]

    def check(self, after=1.0):
        self.now += after
        self.guard.check(self)


@pytest.fixture
def node(tmp_path, monkeypatch):
    fake, data = Node(), tmp_path / "sessions"
    data.mkdir()
    monkeypatch.setattr(site_guard, "seconds_since_boot", lambda: fake.now)
    monkeypatch.setattr(site_guard, "read_state", lambda _: SimpleNamespace(follows=fake.follows))
    monkeypatch.setattr(site_guard, "is_confirmed", lambda _: fake.confirmed)
    monkeypatch.setattr(site_guard, "read_config", lambda _: {MIN_REPLICAS: "1"})
    monkeypatch.setattr(site_guard, "save_snapshot", lambda *_: (data / "dump.rdb").write_text("keys"))
    fake.guard = Guard(
        Settings("sessions", "redis", "e1", 1, {}, {}, str(data), "", "", False, "", "", [], ["e1", "e2"]),
        str(tmp_path / "confirmed.json"),
    )
    return fake


@pytest.mark.parametrize(("primary_afterwards", "kept"), [("", []), ("w1", ["keys"])])
def test_a_primary_without_a_lease_stops_and_keeps_its_data_if_it_is_replaced(
    node, tmp_path, primary_afterwards, kept
):
    node.confirmed = False
    node.check(LEASE_SECONDS - 1)
    assert node.config[MIN_REPLICAS] == 1
    node.check(2)
    assert node.config[MIN_REPLICAS] == TOO_MANY_REPLICAS
    node.confirmed, node.follows = True, primary_afterwards
    node.check()
    assert node.config[MIN_REPLICAS] == 1
    assert [path.read_text() for path in tmp_path.glob("sessions.before-*/dump.rdb")] == kept


def test_a_restart_of_the_guard_does_not_allow_writes_again(node):
    node.confirmed, node.config[MIN_REPLICAS] = False, TOO_MANY_REPLICAS
    node.check()
    assert node.config[MIN_REPLICAS] == TOO_MANY_REPLICAS
    node.confirmed = True
    node.check()
    assert node.config[MIN_REPLICAS] == 1


def test_a_restart_does_not_extend_the_lease(node):
    node.check()
    node.confirmed, node.now = False, node.now + LEASE_SECONDS
    node.guard = Guard(node.guard.settings, node.guard.lease_file)
    node.check()
    assert node.config[MIN_REPLICAS] == TOO_MANY_REPLICAS
