"""Manage the etcd accounts of applications, and the roles of these accounts."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.etcd.client import ROOT, SETTINGS, Client, EtcdError, encoded, end_of
from cluster_node.etcd.mixed_versions import log_in_as_root, oldest_member

Account = Mapping[str, Any]  # has the keys name, password, prefixes and rights
ROLE_PREFIX = "cluster-"  # marks the managed roles; the role "cluster-NAME" belongs to the account NAME
PERMISSIONS = {"read": "READ", "write": "READWRITE"}
Change = tuple[str, str, Mapping[str, Any]]  # a description, the request's path and the request's fields


def update(mode: str = "") -> dict[str, Any]:
    """Create or correct the configured accounts, and remove those that are no longer configured.

    Each account NAME that this program manages has a role "cluster-NAME". An account without such a role is never
    removed. If `mode` is "--check", changes are only listed.
    """
    settings = read_json(SETTINGS)
    cluster = oldest_member(settings, of_all=False)
    repairs = [] if log_in_as_root(cluster) else [root_password_change(cluster, "changepw")]
    descriptions = []
    for description, path, fields in chain(repairs, plan_changes(cluster, settings["accounts"])):
        if mode != "--check":
            if "password" in fields:
                cluster.node = oldest_member(settings, of_all=True).node
                log_in_as_root(cluster)
            cluster.call(path, **fields)
            if path == "auth/enable" or cluster.token:
                cluster.log_in()  # each change to an account invalidates all login tokens
        descriptions.append(description)
    return {"changes": descriptions}


def plan_changes(cluster: Client, accounts: Sequence[Account]) -> Iterator[Change]:
    """Yield the changes to accounts. The caller makes each change before it fetches the next."""
    users = set(cluster.call("auth/user/list").get("users", ()))
    roles = set(cluster.call("auth/role/list").get("roles", ()))
    if not cluster.token:  # authentication is still off
        yield from root_changes(cluster, users, roles)
    for account in accounts:
        refuse_unmanaged(cluster, account, users, roles)
    for account in accounts:
        yield from account_changes(cluster, account, users, roles)
    needed_roles = {f"{ROLE_PREFIX}{account['name']}" for account in accounts}
    for role in sorted(roles - needed_roles):
        if role.startswith(ROLE_PREFIX):
            name = role.removeprefix(ROLE_PREFIX)
            if name in users:
                yield f"remove account {name}", "auth/user/delete", {"name": name}
            yield f"remove role {role}", "auth/role/delete", {"role": role}


def refuse_unmanaged(cluster: Client, account: Account, users: set[str], roles: set[str]) -> None:
    """Raise RefusedError if etcd has a manually created account of the same name, with a different password.

    Taking that account over would change its password, which would lock the account's clients out.
    """
    name, role = account["name"], f"{ROLE_PREFIX}{account['name']}"
    if name in users and role not in roles and not accepts_login(cluster, name, account["password"]):
        raise RefusedError(
            f"etcd already has an account `{name}` that was created by hand, with another password. Next: choose "
            f"another name in the topology, or create the etcd role {role} to let `cluster` take the account over"
        )


def root_password_change(cluster: Client, verb: str) -> Change:
    """Return the change that sets the password of root."""
    return (
        f"set the password of {ROOT}",
        f"auth/user/{verb}",
        {"name": ROOT, "password": cluster.settings["password"]},
    )


def root_changes(cluster: Client, users: set[str], roles: set[str]) -> Iterator[Change]:
    """Yield the changes that enable authentication. etcd first requires an account named `root`."""
    yield root_password_change(cluster, "changepw" if ROOT in users else "add")
    if ROOT not in roles:
        yield f"create role {ROOT}", "auth/role/add", {"name": ROOT}
    yield f"grant all privileges to {ROOT}", "auth/user/grant", {"user": ROOT, "role": ROOT}
    yield "enable authentication", "auth/enable", {}


def account_changes(cluster: Client, account: Account, users: set[str], roles: set[str]) -> Iterator[Change]:
    """Yield the changes to one account and its role."""
    name, role = account["name"], f"{ROLE_PREFIX}{account['name']}"
    if role not in roles:
        yield f"create role {role}", "auth/role/add", {"name": role}
    yield from permission_changes(cluster, account, role, exists=role in roles)
    fields = {"name": name, "password": account["password"]}
    if name not in users:
        yield f"create account {name}", "auth/user/add", fields
    elif not accepts_login(cluster, name, account["password"]):
        yield f"set the password of {name}", "auth/user/changepw", fields
    if name not in users or role not in cluster.call("auth/user/get", name=name).get("roles", ()):
        yield f"grant role {role} to {name}", "auth/user/grant", {"user": name, "role": role}


def permission_changes(cluster: Client, account: Account, role: str, *, exists: bool) -> Iterator[Change]:
    """Yield the changes that grant a role its missing permissions and revoke its surplus ones."""
    permissions = cluster.call("auth/role/get", role=role).get("perm", ()) if exists else ()
    current = {(row["key"], row.get("range_end", "")): row.get("permType", "READ") for row in permissions}
    permission_type = PERMISSIONS[account["rights"]]
    ranges = {(encoded(prefix), encoded(end_of(prefix))): prefix for prefix in account["prefixes"]}
    for (key, end), prefix in ranges.items():
        if current.get((key, end)) != permission_type:
            permission = {"permType": permission_type, "key": key, "range_end": end}
            yield f"let {role} {account['rights']} {prefix}", "auth/role/grant", {"name": role, "perm": permission}
    for key, end in current.keys() - ranges.keys():
        yield f"remove a permission of {role}", "auth/role/revoke", {"role": role, "key": key, "range_end": end}


def accepts_login(cluster: Client, name: str, password: str) -> bool:
    """Return whether etcd accepts a login with this name and password."""
    try:
        Client(cluster.settings, cluster.node).log_in(name, password)
    except EtcdError as error:
        if error.code < 0:  # etcd did not respond
            raise
        return False
    return True
