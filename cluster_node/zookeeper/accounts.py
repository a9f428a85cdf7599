"""Accounts of applications, and their rights on keys.

ZooKeeper has no list of accounts: each ACL entry ("right") names an account and a hash of its password. Rights on
a key do not extend to the keys below it. Those keys belong to the application that creates them.
"""

import json
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

from cluster_node.zookeeper import server
from cluster_node.zookeeper.client import NO_KEY, ROOT, Client, ZooKeeperError
from cluster_node.zookeeper.membership import log_in
from cluster_node.zookeeper.messages import ALL, EVERYONE_READS, Right, identity

RECORD = "/cluster"  # this key lists the keys whose rights the cluster manages
Rights = dict[str, set[Right]]  # by key
Change = tuple[str, Callable[[], object]]


def update(mode: str = "") -> dict[str, Any]:
    """Create the keys of the accounts in the settings, and correct their rights. Return the changes.

    The keys of removed accounts are kept, and only root can access them. If `mode` is "--check", the changes are
    only listed.
    """
    settings, done = server.settings_of_node(), []
    with log_in(settings) as cluster:
        for text, make in changes(cluster, settings):
            if mode != "--check":
                make()
            done.append(text)
    return {"changes": done}


def changes(cluster: Client, settings: Mapping[str, Any]) -> Iterator[Change]:
    """Yield the changes to rights, and then to the record of managed keys."""
    root = {owner(ROOT, settings["password"])}
    wanted = wanted_rights(settings["accounts"])
    recorded = value(cluster, RECORD)
    for key in sorted({*wanted, *json.loads(recorded or "[]")}):
        for parent in parents(key):
            if value(cluster, parent) is None:
                yield f"create {parent}", partial(cluster.create, parent, b"", [EVERYONE_READS])
        rights = wanted.get(key, root)
        if value(cluster, key) is None:
            yield f"create {key}", partial(cluster.create, key, b"", sorted(rights))
        elif cluster.rights(key) != rights:
            yield f"set the rights on {key}", partial(cluster.set_rights, key, sorted(rights))
    record = json.dumps(sorted(wanted)).encode()
    if recorded is None:
        yield f"create {RECORD}", partial(cluster.create, RECORD, record, sorted(root))
    elif recorded != record:
        yield f"update {RECORD}", partial(cluster.write, RECORD, record)


def wanted_rights(accounts: list[Mapping[str, Any]]) -> Rights:
    """Return the rights on the keys of these accounts. Everyone with a certificate can list the top level."""
    found: Rights = {"/": {EVERYONE_READS}}
    for account in accounts:
        for prefix in account["prefixes"]:
            found.setdefault(prefix.rstrip("/") or "/", set()).add(owner(account["name"], account["password"]))
    return found


def owner(account: str, password: str) -> Right:
    """Return all rights for an account."""
    return Right(ALL, "digest", identity(account, password))


def parents(key: str) -> list[str]:
    """Return the ancestors of a key, without the root key "/"."""
    names = key.strip("/").split("/")
    return ["/" + "/".join(names[:count]) for count in range(1, len(names))]


def value(cluster: Client, key: str) -> bytes | None:
    """Return the value of a key; None if it does not exist."""
    try:
        return cluster.get(key)[0]
    except ZooKeeperError as error:
        if error.code != NO_KEY:
            raise
        return None
