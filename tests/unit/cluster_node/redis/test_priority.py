"""The Sentinels may promote only a replica that has the data."""

import os
import time
from pathlib import Path

import pytest

from cluster_node.redis import priority
from cluster_node.redis.connection import UnreachableError
from cluster_node.redis.priority import CURRENT_MARKER, PREFERRED_SECONDS, Priority
from cluster_node.redis.servers import ServerState
from cluster_node.redis.settings import Settings

NODES = {name: name for name in ("e1", "e2", "e3")}
UNSYNCED = ServerState("e2", linked=False, synced=False, offset=0, replicas=0)
SYNCED = UNSYNCED._replace(synced=True)
LINKED = SYNCED._replace(linked=True)


class Node:
    """The server of e1, its clock, and what it hears from the other nodes. Its primary, e2, is switched off."""

    def __init__(self, folder):
        self.now, self.uptime, self.priority, self.state = 0.0, 40, 0, UNSYNCED
        self.others = {"e2": UnreachableError(), "e3": UNSYNCED}
        self.sentinels = dict.fromkeys(NODES, (40, ""))  # seconds without a reply, and the primary's run ID
        self.settings = Settings("s", "redis", "e1", 1, NODES, NODES, str(folder), "", "", False, "", "", [])
        self.guard = Priority(self.settings._replace(site=list(NODES)))
        self.marker, self.snapshot = folder / CURRENT_MARKER, folder / "dump.rdb"

    def call(self, _config, verb, name, value=None):
        if verb == "SET":
            self.priority = value
        return [name, str(self.priority)]

    def info(self, _section):
        return {"uptime_in_seconds": str(self.uptime)}

    def query(self, _settings, address):
        reply = self.others.get(address, self.state)
        if isinstance(reply, Exception):
            raise reply
        return reply

    def primary_fields(self, _settings, address):
        if address not in self.sentinels:
            raise UnreachableError
        seconds, run_id = self.sentinels[address]
        return {"last-ok-ping-reply": str(1000 * seconds), "runid": run_id}

    def check(self, after=10.0):
        self.now += after
        self.guard.check(self)
        return self.priority


@pytest.fixture
def node(tmp_path: Path, monkeypatch):
    monkeypatch.setattr(priority, "seconds_since_boot", lambda: 0)
    fake = Node(tmp_path)
    monkeypatch.setattr(priority, "seconds_since_boot", lambda: fake.now)
    monkeypatch.setattr(priority, "read_state", lambda _: fake.state)
    monkeypatch.setattr(priority, "query_server", fake.query)
    monkeypatch.setattr(priority, "read_primary_fields", fake.primary_fields)
    return fake


@pytest.fixture
def restarted(node):
    """Return a node that was a connected replica until all nodes lost power."""
    node.snapshot.touch()
    node.state = LINKED
    node.check()
    node.state, node.priority = UNSYNCED, 0
    return node


def test_a_replica_can_be_promoted_only_after_its_first_synchronization(node):
    node.priority = 100
    assert node.check() == 0
    for node.state in (LINKED, SYNCED):
        assert node.check() == 100


@pytest.mark.parametrize(("primary", "expected"), [("", 100), ("e2", 100), ("w1", 0)])
def test_only_replicas_at_the_site_of_the_primary_can_be_promoted(node, primary, expected):
    node.state = LINKED._replace(follows=primary)
    assert node.check() == expected


def test_a_preferred_replica_stays_preferred_for_a_while(node):
    node.priority = 1
    assert node.check() == 1
    assert node.check(PREFERRED_SECONDS) == 0


def test_a_preference_that_is_set_during_a_check_is_kept(node):
    call = node.call

    def prefer_after_first_call(*args):
        reply = call(*args)
        node.priority, node.call = 1, call
        return reply

    node.call = prefer_after_first_call
    assert node.check() == 1


@pytest.mark.parametrize("run_id", ["", "a1"], ids=["the Sentinels restarted too", "the Sentinels kept running"])
def test_after_a_restart_of_all_servers_a_replica_succeeds_a_lost_primary(restarted, run_id):
    restarted.sentinels = dict.fromkeys(NODES, (45, run_id))
    assert restarted.check() > 100
    restarted.others["e2"] = LINKED._replace(follows="")
    assert restarted.check() == 0


def was_stopped_for_a_day(node):
    os.utime(node.marker, (0, time.time() - 86400))
    node.sentinels["e3"] = (45, "a1")


@pytest.mark.parametrize(
    "obstacle",
    [
        pytest.param(lambda node: node.snapshot.unlink(), id="it has no data"),
        pytest.param(lambda node: node.marker.unlink(), id="it has never synchronized"),
        pytest.param(was_stopped_for_a_day, id="the primary ran long without it"),
        pytest.param(lambda node: node.sentinels.update(e3=(35, "a1")), id="the primary ran after its start"),
        pytest.param(lambda node: setattr(node, "uptime", 5), id="the primary may still be booting"),
        pytest.param(lambda node: node.others.update(e2=TimeoutError()), id="the primary only hangs"),
        pytest.param(lambda node: node.others.update(e3=SYNCED), id="another replica did not restart"),
        pytest.param(lambda node: setattr(node, "sentinels", {"e1": (40, "")}), id="it is cut off"),
    ],
)
def test_a_restarted_replica_is_no_candidate_if_better_data_may_exist(restarted, obstacle):
    obstacle(restarted)
    assert restarted.check() == 0
