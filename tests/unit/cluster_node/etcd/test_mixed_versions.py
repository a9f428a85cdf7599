"""A password is sent to a member with the oldest version of etcd."""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.etcd import mixed_versions
from cluster_node.etcd.client import Client

OLD, NEW = (3, 4), (3, 5)
SETTINGS = {"addresses": dict.fromkeys("abc"), "node": "b"}


@pytest.fixture(autouse=True)
def majority(monkeypatch):
    monkeypatch.setattr(Client, "has_quorum", lambda _: True)


@pytest.mark.parametrize(
    ("versions", "cluster", "expected"),
    [
        ({"a": NEW, "b": NEW, "c": OLD}, (), "c"),
        ({"a": OLD, "b": NEW}, OLD, "a"),
        ({"a": NEW, "b": NEW}, NEW, "b"),
    ],
)
def test_the_oldest_member_is_chosen(monkeypatch, versions, cluster, expected):
    monkeypatch.setattr(Client, "versions", lambda self: self.node in versions and (versions[self.node], cluster))
    assert mixed_versions.oldest_member(SETTINGS, of_all=True).node == expected


def test_no_password_is_set_while_the_older_member_is_down(monkeypatch):
    monkeypatch.setattr(Client, "versions", lambda self: None if self.node == "c" else (NEW, OLD))
    monkeypatch.setattr(mixed_versions, "WAIT_SECONDS", 0)
    assert mixed_versions.oldest_member(SETTINGS, of_all=False).node == "b"
    with pytest.raises(RefusedError, match="older version of etcd does not answer"):
        mixed_versions.oldest_member(SETTINGS, of_all=True)
