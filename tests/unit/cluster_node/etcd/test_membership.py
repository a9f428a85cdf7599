"""Changes to the members of etcd.

A node without data joins in place of a former member. If the node was itself a member and lost its data, it joins
in place of its own old entry.
"""

from typing import Any

import pytest

from cluster_node.etcd import membership, server
from cluster_node.etcd.client import EtcdError

SETTINGS = {"node": "n4", "addresses": {"n2": "10.0.0.2", "n3": "10.0.0.3", "n4": "10.0.0.4"}, "cluster": "c"}
UNHEALTHY, NO_ANSWER = 14, -1


class Cluster:
    """A cluster of n1, n2 and n3. `refused` maps a member to the number of times that its removal is refused."""

    settings = SETTINGS

    def __init__(self) -> None:
        self.members: list[dict[str, Any]] = [entry(number) for number in (1, 2, 3)]
        self.refused: dict[str, int] = {}
        self.code = UNHEALTHY

    def call(self, path: str, _seconds: float = 0, **fields: Any) -> dict[str, Any]:
        if path.endswith("add"):
            self.members.append({"ID": "4", "peerURLs": fields["peerURLs"]})
        if path.endswith("remove"):
            name = f"n{fields['ID']}"
            if self.refused.get(name):
                self.refused[name] -= 1
                raise EtcdError("unhealthy cluster", self.code)
            self.members = [member for member in self.members if member["ID"] != fields["ID"]]
        return {"members": list(self.members)}


def entry(number: int) -> dict[str, Any]:
    """Return an entry of etcd's member list."""
    return {"ID": str(number), "name": f"n{number}", "peerURLs": [f"https://10.0.0.{number}:2380"]}


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Cluster:
    fake = Cluster()
    monkeypatch.setattr(membership, "read_json", lambda _: SETTINGS)
    monkeypatch.setattr(membership, "log_in", lambda _: fake)
    monkeypatch.setattr(membership, "POLL_INTERVAL", 0)
    return fake


def names(cluster: Cluster) -> list[str]:
    return [member.get("name", "new") for member in cluster.members]


def test_a_new_node_replaces_a_former_member(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    started: list[tuple[Any, ...]] = []
    monkeypatch.setattr(server, "set_aside", lambda: "")
    monkeypatch.setattr(server, "start_without_data", lambda *args: started.append(args[1:]))
    assert membership.join() == {"aside": ""}
    assert names(cluster) == ["n2", "n3", "new"]
    urls = {"n2": "https://10.0.0.2:2380", "n3": "https://10.0.0.3:2380", "n4": "https://10.0.0.4:2380"}
    assert started == [(urls, "existing")]


def test_a_node_that_lost_its_data_leaves(cluster: Cluster) -> None:
    cluster.members.append(entry(4))
    membership.withdraw()
    assert names(cluster) == ["n1", "n2", "n3"]
    membership.withdraw()  # it is not a member any more
    assert names(cluster) == ["n1", "n2", "n3"]


def test_a_member_that_is_down_is_removed_first(cluster: Cluster) -> None:
    """If etcd refuses to remove one former member, another former member is removed first.

    etcd refuses to remove a working member while another member is down.
    """
    cluster.members.append(entry(5))
    cluster.refused = {"n1": 1}
    assert membership.remove_former_members() == {"removed": ["n5", "n1"]}


def test_a_change_without_a_response_is_not_retried(cluster: Cluster) -> None:
    cluster.refused, cluster.code = {"n1": 1}, NO_ANSWER
    with pytest.raises(EtcdError):
        membership.remove_former_members()
    assert cluster.refused == {"n1": 0}


def test_data_is_no_longer_disposable_once_the_cluster_works(cluster, monkeypatch, tmp_path) -> None:
    cluster.members, cluster.node = [entry(number) for number in (2, 3, 4)], "n4"
    monkeypatch.setattr(membership, "find_healthy_member", lambda _: cluster)
    monkeypatch.setattr(membership, "own_entry", lambda _: entry(4))
    monkeypatch.setattr(membership.data_unit, "start", lambda _: None)
    for name in ("has_data", "wait_for_majority", "finish_first_start"):
        monkeypatch.setattr(server, name, lambda *_: True)
    monkeypatch.setattr(server, "INCOMPLETE_MARKER", tmp_path / "incomplete")
    server.INCOMPLETE_MARKER.touch()
    assert not membership.inspect_node()["votes"]
    membership.start()
    assert membership.inspect_node()["votes"]
    monkeypatch.setattr(membership, "find_healthy_member", lambda _: None)
    assert membership.inspect_node()["holds"]
