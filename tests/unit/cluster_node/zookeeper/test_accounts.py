"""ZooKeeper accounts: each owns the keys that the topology names."""

import json
from collections.abc import Sequence
from typing import Any

from cluster_node.zookeeper.accounts import RECORD, changes
from cluster_node.zookeeper.client import NO_KEY, ZooKeeperError
from cluster_node.zookeeper.messages import EVERYONE_READS, Right, identity


class Cluster:
    """Keys with their values and rights."""

    def __init__(self) -> None:
        self.keys: dict[str, tuple[bytes, set[Right]]] = {"/": (b"", {Right(31, "world", "anyone")})}

    def get(self, key: str) -> tuple[bytes, int]:
        if key not in self.keys:
            raise ZooKeeperError("no such key", NO_KEY)
        return self.keys[key][0], 0

    def rights(self, key: str) -> set[Right]:
        return self.keys[key][1]

    def create(self, key: str, value: bytes, rights: Sequence[Right]) -> None:
        self.keys[key] = (value, set(rights))

    def write(self, key: str, value: bytes) -> None:
        self.keys[key] = (value, self.keys[key][1])

    def set_rights(self, key: str, rights: Sequence[Right]) -> None:
        self.keys[key] = (self.keys[key][0], set(rights))


def apply(cluster: Cluster, *accounts: tuple[str, str]) -> list[str]:
    """Apply these accounts, each with a key, and return the changes."""
    rows: list[dict[str, Any]] = [{"name": name, "password": "p", "prefixes": [key]} for name, key in accounts]
    done = []
    for text, make in changes(cluster, {"password": "r", "accounts": rows}):  # type: ignore[arg-type]
        make()
        done.append(text)
    return done


def test_an_account_owns_its_keys_until_it_is_removed() -> None:
    cluster = Cluster()
    apply(cluster, ("shop", "/shop/"), ("jobs", "/work/jobs/"), ("report", "/shop/"))
    owners = {right.account for right in cluster.rights("/shop")}
    assert owners == {identity("shop", "p"), identity("report", "p")}
    assert cluster.rights("/") == cluster.rights("/work") == {EVERYONE_READS}
    assert apply(cluster, ("shop", "/shop/"), ("jobs", "/work/jobs/"), ("report", "/shop/")) == []
    assert apply(cluster, ("shop", "/shop/")) == [
        "set the rights on /shop",
        "set the rights on /work/jobs",
        f"update {RECORD}",
    ]
    assert {right.account for right in cluster.rights("/work/jobs")} == {identity("root", "r")}
    assert json.loads(cluster.get(RECORD)[0]) == ["/", "/shop"]


def test_a_password_is_hashed_as_zookeeper_does() -> None:
    """The example of ZooKeeper's DigestAuthenticationProvider."""
    assert identity("super", "test") == "super:D/InIHSb7yEEbrWz8b9l71RjZJU="
