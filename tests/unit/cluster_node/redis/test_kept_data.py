"""A former primary's data files survive when it copies the data of its successor."""

from itertools import count
from pathlib import Path

import pytest

from cluster_node.redis import kept_data
from cluster_node.redis.servers import ServerState
from tests.unit.cluster_node.redis.test_state_files import C2, SETTINGS

PRIMARY = ServerState("", linked=False, synced=False, offset=0, replicas=0)
REPLICA = PRIMARY._replace(follows=C2, linked=True, synced=True)
FULL, PARTIAL = "0" * 40, "7" * 40  # the previous replication ID after each kind of synchronization


class Server:
    def __init__(self, folder: Path) -> None:
        self.folder, self.states, self.previous_id = folder, [PRIMARY], FULL
        self.keeper = kept_data.Keeper(SETTINGS._replace(state=str(folder)))

    def info(self, _section):
        return {"master_replid2": self.previous_id}

    def save(self, text, name="dump.rdb"):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / "temp").write_text(text)
        (self.folder / "temp").rename(self.folder / name)

    def check(self, *states):
        self.states = list(states)
        self.keeper.check(self)

    def be_replaced(self, own_data):
        self.save(own_data)
        self.check(PRIMARY)
        self.save("")
        self.check(REPLICA)

    def kept(self, name="dump.rdb"):
        return [path.read_text() for path in sorted(self.folder.parent.glob(f"sessions.*/{name}"))]


@pytest.fixture
def server(tmp_path, monkeypatch):
    fake, clock = Server(tmp_path / "sessions"), count()
    monkeypatch.setattr(
        kept_data, "read_state", lambda _: fake.states.pop(0) if fake.states[1:] else fake.states[0]
    )
    monkeypatch.setattr(kept_data.time, "strftime", lambda _: str(next(clock)))
    return fake


def test_the_latest_files_of_a_replaced_primary_are_kept(server):
    server.save("old keys")
    server.save("writes", "appendonlydir/1.aof")
    server.check(PRIMARY)
    server.be_replaced("keys")
    assert (server.kept(), server.kept("appendonlydir/1.aof")) == (["keys"], ["writes"])
    assert [path.name for path in kept_data.kept_folders(server.keeper.settings)] == ["sessions.before-resync-0"]


def test_the_files_of_the_successor_never_replace_the_links(server):
    server.save("keys")
    server.check(PRIMARY)
    server.save("")
    server.check(PRIMARY, REPLICA)
    assert server.kept() == ["keys"]


def test_nothing_is_kept_if_replication_just_continues(server):
    server.previous_id = PARTIAL
    server.be_replaced("keys")
    assert server.kept() == []


def test_of_many_failovers_the_largest_and_the_newest_data_are_kept(server):
    server.save("of the lost site")
    kept_data.preserve_data(server.keeper.settings)
    for data in ("a", "very many keys", "b", "c"):
        server.be_replaced(data)
    assert server.kept() == ["of the lost site", "very many keys", "c"]
