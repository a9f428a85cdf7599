"""Each ZooKeeper account owns the keys that are listed for that account in the topology."""

import json
from collections.abc import Sequence
from typing import Any

from cluster_node.zookeeper.accounts import MANAGED_KEYS_PATH, plan_changes, with_logins
from cluster_node.zookeeper.client import NO_KEY, ZooKeeperError
from cluster_node.zookeeper.messages import ALL, EVERYONE_READS, AclEntry, identity


class Cluster:
    """A fake ensemble that stores keys with their values and ACLs."""

    def __init__(self) -> None:
        self.keys: dict[str, tuple[bytes, set[AclEntry]]] = {"/": (b"", {AclEntry(31, "world", "anyone")})}

    def get(self, key: str) -> tuple[bytes, int]:
        if key not in self.keys:
            raise ZooKeeperError("no such key", NO_KEY)
        return self.keys[key][0], 0

    def rights(self, key: str) -> set[AclEntry]:
        return self.keys[key][1]

    def children(self, key: str) -> list[str]:
        return [
            name for parent, _, name in (it.rpartition("/") for it in self.keys) if name and (parent or "/") == key
        ]

    def create(self, key: str, value: bytes, rights: Sequence[AclEntry]) -> None:
        self.keys[key] = (value, set(rights))

    def write(self, key: str, value: bytes) -> None:
        self.keys[key] = (value, self.keys[key][1])

    def set_rights(self, key: str, rights: Sequence[AclEntry]) -> None:
        self.keys[key] = (self.keys[key][0], set(rights))


def apply(cluster: Cluster, *accounts: tuple[str, str]) -> list[str]:
    """Apply accounts that are given as (name, key prefix), and return a description of each change."""
    rows: list[dict[str, Any]] = [{"name": name, "passwords": ["p"], "prefixes": [key]} for name, key in accounts]
    applied = []
    for description, action in plan_changes(cluster, {"password": "r", "accounts": rows}):  # type: ignore[arg-type]
        action()
        applied.append(description)
    return applied


def test_an_account_owns_its_keys_until_it_is_removed() -> None:
    cluster = Cluster()
    apply(cluster, ("shop", "/shop/"), ("jobs", "/work/jobs/"), ("report", "/shop/"))
    owners = {right.account for right in cluster.rights("/shop")}
    assert owners == {identity("shop", "p"), identity("report", "p")}
    assert cluster.rights("/") == cluster.rights("/work") == {EVERYONE_READS}
    assert apply(cluster, ("shop", "/shop/"), ("jobs", "/work/jobs/"), ("report", "/shop/")) == []
    assert apply(cluster, ("shop", "/shop/")) == [
        "set the ACL of /shop",
        "set the ACL of /work/jobs",
        f"update {MANAGED_KEYS_PATH}",
    ]
    assert {right.account for right in cluster.rights("/work/jobs")} == {identity("root", "r")}
    assert json.loads(cluster.get(MANAGED_KEYS_PATH)[0]) == ["/", "/shop"]


def test_a_password_is_hashed_as_zookeeper_does() -> None:
    """This is the example from ZooKeeper's DigestAuthenticationProvider."""
    assert identity("super", "test") == "super:D/InIHSb7yEEbrWz8b9l71RjZJU="


def test_an_open_prefix_needs_no_account_until_it_is_removed() -> None:
    cluster, settings = Cluster(), {"password": "r", "accounts": [], "open_prefixes": ["/spark/"]}
    for _, action in plan_changes(cluster, settings):  # type: ignore[arg-type]
        action()
    assert {right.account for right in cluster.rights("/spark")} == {"anyone"}
    assert cluster.rights("/") == {EVERYONE_READS}
    apply(cluster)
    assert {right.account for right in cluster.rights("/spark")} == {identity("root", "r")}


def test_the_creators_certificate_loses_its_rights_with_the_password() -> None:
    old, node = AclEntry(ALL, "digest", "shop:old"), AclEntry(ALL, "x509", "CN=n1")
    assert with_logins({old, node}, {"shop": {"shop:old"}, "other": {"other:new"}}) == {old, node}
    assert with_logins({old, node}, {"shop": {"shop:new"}}) == {old._replace(account="shop:new")}
