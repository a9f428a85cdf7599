"""Manage the application accounts and their permissions on keys (znodes).

ZooKeeper has no list of accounts. Instead, each ACL entry names an account and a hash of its password. The ACL of
a key does not apply to its child keys. The application sets the ACLs of those, and this module only keeps the
hashes in them current.
"""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any

from cluster_node.zookeeper import server
from cluster_node.zookeeper.client import NO_KEY, ROOT, Client, ZooKeeperError
from cluster_node.zookeeper.membership import log_in
from cluster_node.zookeeper.messages import ALL, EVERYONE_READS, AclEntry, identity

MANAGED_KEYS_PATH = "/cluster"  # this key lists the keys whose ACLs `cluster` manages
LOCKED = "locked"
Logins = dict[str, set[str]]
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
            continue
        # The key's own ACL comes last, so that a run that was interrupted is continued.
        if (present := client.rights(key)) != acl or is_rotating(acl):
            yield from changes_below(client, key, logins(present), logins(acl), desired.keys())
        if present != acl:
            yield f"set the ACL of {key}", partial(client.set_rights, key, sorted(acl))
    record = json.dumps(sorted(desired)).encode()
    if recorded is None:
        yield f"create {MANAGED_KEYS_PATH}", partial(client.create, MANAGED_KEYS_PATH, record, sorted(root_acl))
    elif recorded != record:
        yield f"update {MANAGED_KEYS_PATH}", partial(client.write, MANAGED_KEYS_PATH, record)


def logins(acl: Iterable[AclEntry]) -> Logins:
    """Return the identities in an ACL, by the name of their account. Root needs no entry, and is left out."""
    found: Logins = {}
    for entry in acl:
        if entry.scheme == "digest" and (name := entry.account.partition(":")[0]) != ROOT:
            found.setdefault(name, set()).add(entry.account)
    return found


def is_rotating(acl: Iterable[AclEntry]) -> bool:
    """Return whether an account has two passwords. Its clients then create keys that know only one of them."""
    return any(len(identities) > 1 for identities in logins(acl).values())


def changes_below(client: Client, top: str, old: Logins, new: Logins, others: Collection[str]) -> Iterator[Change]:
    """Yield the changes that give the keys below `top` the present passwords of its old and new accounts.

    An account that has left keeps its entries, with a hash that no password has. So it can come back.
    """
    valid = {name: new.get(name) or {f"{name}:{LOCKED}"} for name in {*old, *new}}
    parents, wrong = [top] if valid else [], {}
    while parents:
        parent = parents.pop()
        with gone_is_fine():
            keys = (f"{parent.rstrip('/')}/{name}" for name in client.children(parent))
            parents += [key for key in keys if key not in others and key not in (MANAGED_KEYS_PATH, "/zookeeper")]
            if parent != top and (acl := with_logins(present := client.rights(parent), valid)) != present:
                wrong[parent] = sorted(acl)

    def correct() -> None:
        for key, acl in wrong.items():
            with gone_is_fine():
                client.set_rights(key, acl)

    if wrong:
        yield f"set the passwords in the ACLs below {top}", correct


def with_logins(acl: Collection[AclEntry], valid: Logins) -> set[AclEntry]:
    """Return an ACL in which these accounts have these identities, and the same rights as before.

    ZooKeeper gives a creator's rights also to the certificate of its node. That entry ends with the password.
    """
    ending = {it.rights for it in acl for own in logins([it]) if it.account not in valid.get(own, [it.account])}
    return {
        entry._replace(account=account)
        for entry in acl
        if entry.scheme != "x509" or entry.rights not in ending
        for account in (entry.scheme == "digest" and valid.get(entry.account.partition(":")[0])) or [entry.account]
    }


@contextmanager
def gone_is_fine() -> Iterator[None]:
    """Ignore that a client has deleted a key."""
    try:
        yield
    except ZooKeeperError as error:
        if error.code != NO_KEY:
            raise


def desired_acls(accounts: list[Mapping[str, Any]]) -> AclsByKey:
    """Return the ACLs for the keys of these accounts. Everyone with a certificate can list the top level."""
    acls: AclsByKey = {"/": {EVERYONE_READS}}
    for account in accounts:
        for prefix in account["prefixes"]:
            entries = (owner_entry(account["name"], password) for password in account["passwords"])
            acls.setdefault(prefix.rstrip("/") or "/", set()).update(entries)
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
    with gone_is_fine():
        return client.get(key)[0]
    return None
