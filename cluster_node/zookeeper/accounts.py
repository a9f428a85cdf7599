"""Manage the application accounts and their permissions on keys (znodes).

ZooKeeper has no list of accounts. Instead, each ACL entry names an account and a hash of its password. The ACL of
a key does not apply to its child keys. A child key belongs to the application that creates it.
"""

import json
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

from cluster_node.zookeeper import server
from cluster_node.zookeeper.client import NO_KEY, ROOT, Client, ZooKeeperError
from cluster_node.zookeeper.membership import log_in
from cluster_node.zookeeper.messages import ALL, EVERYONE_READS, AclEntry, identity

MANAGED_KEYS_PATH = "/cluster"  # this key lists the keys whose ACLs `cluster` manages
AclsByKey = dict[str, set[AclEntry]]  # by key
Change = tuple[str, Callable[[], object]]


def update(mode: str = "") -> dict[str, Any]:
    """Create the keys of the accounts in the settings, and correct their ACLs. Return the changes.

    The keys of removed accounts are kept, but only root can access them. If `mode` is "--check", the changes are
    only listed.
    """
    settings, descriptions = server.settings_of_node(), []
    with log_in(settings) as client:
        for description, apply_change in plan_changes(client, settings):
            if mode != "--check":
                apply_change()
            descriptions.append(description)
    return {"changes": descriptions}


def plan_changes(client: Client, settings: Mapping[str, Any]) -> Iterator[Change]:
    """Yield the changes to keys and ACLs, and then the change to the list of managed keys."""
    root_acl = {owner_entry(ROOT, settings["password"])}
    desired = desired_acls(settings["accounts"])
    for prefix in settings.get("open_prefixes", ()):
        desired.setdefault(prefix.rstrip("/") or "/", set()).add(AclEntry(ALL, "world", "anyone"))
    recorded = read_value(client, MANAGED_KEYS_PATH)
    for key in sorted({*desired, *json.loads(recorded or "[]")}):
        for parent in parent_keys(key):
            if read_value(client, parent) is None:
                yield f"create {parent}", partial(client.create, parent, b"", [EVERYONE_READS])
        acl = desired.get(key, root_acl)
        if read_value(client, key) is None:
            yield f"create {key}", partial(client.create, key, b"", sorted(acl))
        elif client.rights(key) != acl:
            yield f"set the ACL of {key}", partial(client.set_rights, key, sorted(acl))
    record = json.dumps(sorted(desired)).encode()
    if recorded is None:
        yield f"create {MANAGED_KEYS_PATH}", partial(client.create, MANAGED_KEYS_PATH, record, sorted(root_acl))
    elif recorded != record:
        yield f"update {MANAGED_KEYS_PATH}", partial(client.write, MANAGED_KEYS_PATH, record)


def desired_acls(accounts: list[Mapping[str, Any]]) -> AclsByKey:
    """Return the ACLs for the keys of these accounts. Everyone with a certificate can list the top level."""
    acls: AclsByKey = {"/": {EVERYONE_READS}}
    for account in accounts:
        for prefix in account["prefixes"]:
            acls.setdefault(prefix.rstrip("/") or "/", set()).add(
                owner_entry(account["name"], account["password"])
            )
    return acls


def owner_entry(account: str, password: str) -> AclEntry:
    """Return an ACL entry that grants all permissions to an account."""
    return AclEntry(ALL, "digest", identity(account, password))


def parent_keys(key: str) -> list[str]:
    """Return the ancestors of a key, without the root key "/"."""
    names = key.strip("/").split("/")
    return ["/" + "/".join(names[:count]) for count in range(1, len(names))]


def read_value(client: Client, key: str) -> bytes | None:
    """Return the value of a key, or None if the key does not exist."""
    try:
        return client.get(key)[0]
    except ZooKeeperError as error:
        if error.code != NO_KEY:
            raise
        return None
