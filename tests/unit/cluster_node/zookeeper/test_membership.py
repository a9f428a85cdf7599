"""ZooKeeper members: a node without data replaces a former member, or rejoins under a new number."""

from pathlib import Path

import pytest

from cluster_node.zookeeper import ensemble, membership, server
from cluster_node.zookeeper.client import NO_PERMISSION, NOT_READY, ZooKeeperError

SETTINGS = {"node": "n4", "addresses": {"n2": "10.0.0.2", "n3": "10.0.0.3", "n4": "10.0.0.4"}, "password": "p"}
SETTINGS["service"] = "flags"


class Cluster:
    """An ensemble. `refusals` are the error codes that it returns before it accepts a change."""

    def __init__(self, *numbers: int) -> None:
        self.members = {number: f"10.0.0.{number}" for number in numbers}
        self.refusals: list[int] = []

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *_: object) -> None:
        pass

    def replace(self, members: dict[int, str]) -> None:
        if self.refusals:
            raise ZooKeeperError("refused", self.refusals.pop())
        self.members = dict(members)


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Cluster:
    fake = Cluster(1, 2, 3)
    monkeypatch.setattr(server, "settings_of_node", lambda: SETTINGS)
    monkeypatch.setattr(server, "set_aside", lambda: "")
    monkeypatch.setattr(server, "wait_for_majority", lambda *_: None)
    monkeypatch.setattr(server, "FIRST_START", tmp_path / "first-start")
    monkeypatch.setattr(server, "start_first", lambda number, _: server.FIRST_START.write_text(str(number)))
    monkeypatch.setattr(server, "NUMBER", server.FIRST_START)
    monkeypatch.setattr(membership, "log_in", lambda _: fake)
    monkeypatch.setattr(membership, "PERIOD", 0)
    monkeypatch.setattr(membership, "is_election_port_open", lambda _: True)
    monkeypatch.setattr(ensemble, "read", lambda client: client.members)
    monkeypatch.setattr(ensemble, "replace", lambda client, members: client.replace(members))
    return fake


def test_a_new_node_replaces_a_former_member(cluster: Cluster) -> None:
    cluster.refusals = [NOT_READY, NOT_READY]
    assert membership.join() == {"aside": ""}
    membership.finish_join()
    assert cluster.members == {2: "10.0.0.2", 3: "10.0.0.3", 4: "10.0.0.4"}
    assert not server.FIRST_START.exists()


def test_an_unreachable_former_member_leaves_before_the_new_one_starts(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A former member that the new node cannot reach is removed from the ensemble first.

    The former member might be the leader. If it stayed, the new node would be unable to copy the data from it.
    """
    at_start = []

    def start_first(number: int, _: object) -> None:
        at_start.extend(cluster.members)
        server.FIRST_START.write_text(str(number))

    monkeypatch.setattr(membership, "is_election_port_open", lambda _: False)
    monkeypatch.setattr(server, "start_first", start_first)
    membership.join()
    membership.finish_join()
    assert (at_start, list(cluster.members)) == ([2, 3], [2, 3, 4])


def test_a_node_that_lost_its_data_gets_another_number(cluster: Cluster) -> None:
    cluster.members = {2: "10.0.0.2", 3: "10.0.0.3", 4: "10.0.0.4"}
    membership.join()
    membership.finish_join()
    assert cluster.members == {2: "10.0.0.2", 3: "10.0.0.3", 5: "10.0.0.4"}


def test_former_members_are_removed_together(cluster: Cluster) -> None:
    cluster.members = {number: f"10.0.0.{number}" for number in range(1, 6)}
    assert membership.remove_former_members() == {"removed": ["10.0.0.1", "10.0.0.5"]}
    assert list(cluster.members) == [2, 3, 4]


def test_a_change_that_lacks_permission_is_not_retried(cluster: Cluster) -> None:
    cluster.refusals = [NO_PERMISSION]
    with pytest.raises(ZooKeeperError, match="refused"):
        membership.remove_former_members()


def test_the_member_list_survives_a_round_trip() -> None:
    members = {2: "10.0.0.2", 11: "10.0.0.3"}
    assert ensemble.parse_members(f"{ensemble.format_members(members)}version=100000008") == members
    assert ensemble.new_number(members) == 12
    assert ensemble.new_number({1: "a", ensemble.MAX_NUMBER: "b"}) == 2


def test_a_removed_member_stops(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    stopped = []
    monkeypatch.setattr(server, "retire", lambda: stopped.append(True))
    for name in ("FIRST_START", "NUMBER", "CONFIGURATION"):
        monkeypatch.setattr(server, name, tmp_path / name)
    server.retire_if_removed()  # the node has no data
    (tmp_path / "members").write_text(ensemble.format_members({2: "10.0.0.2", 3: "10.0.0.3"}))
    server.CONFIGURATION.write_text(f"tickTime=1000\ndynamicConfigFile={tmp_path}/members\n")
    server.NUMBER.write_text("3\n")
    server.retire_if_removed()
    server.NUMBER.write_text("4\n")
    server.FIRST_START.touch()  # not a member yet
    server.retire_if_removed()
    assert not stopped
    server.FIRST_START.unlink()
    server.retire_if_removed()
    assert stopped


@pytest.fixture
def running(cluster: Cluster, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Cluster:
    """Return an ensemble in which this node is member 4. The node has data and is running."""
    cluster.members[4] = "10.0.0.4"
    monkeypatch.setattr(membership, "find_healthy_node", lambda _: "n4")
    monkeypatch.setattr(membership, "Client", lambda *_: cluster)
    monkeypatch.setattr(membership.data_unit, "start", lambda _: None)
    monkeypatch.setattr(server, "has_data", lambda: True)
    monkeypatch.setattr(server, "NUMBER", tmp_path / "myid")
    monkeypatch.setattr(server, "INCOMPLETE", tmp_path / "incomplete")
    server.NUMBER.write_text("4\n")
    return cluster


@pytest.mark.usefixtures("running")
def test_a_node_whose_join_was_interrupted_is_not_a_member() -> None:
    assert membership.node_state()["votes"]
    server.NUMBER.write_text("5\n")
    assert not membership.node_state()["holds"]
    assert not membership.node_state()["votes"]


@pytest.mark.usefixtures("running")
def test_data_is_no_longer_disposable_once_the_ensemble_works(monkeypatch: pytest.MonkeyPatch) -> None:
    server.INCOMPLETE.touch()
    assert not membership.node_state()["votes"]
    membership.start()
    monkeypatch.setattr(membership, "find_healthy_node", lambda _: "")
    assert membership.node_state()["holds"]
