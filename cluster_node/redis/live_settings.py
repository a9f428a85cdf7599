"""Change the settings of a running server without a restart."""

import shlex
from collections.abc import Iterator
from pathlib import Path

from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import Settings

# Settings that name certificate files. They are always set again, because the files change while their names do
# not.
CERTIFICATE = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file")
MIN_REPLICAS, TOO_MANY = "min-replicas-to-write", 1000  # site_guard.py stops writes with this value
# replica_guard.py keeps a replica disconnected with an account named EXCEPT plus the address of the primary.
ACCOUNT, EXCEPT = "masteruser", "cluster_except_"


def wanted(path: str) -> dict[str, str]:
    """Return the settings in a configuration file and in those that it includes."""
    settings: dict[str, str] = {}
    for name, value in lines(path):
        settings |= wanted(value) if name == "include" else {name: value}
    return settings


def lines(path: str) -> Iterator[tuple[str, str]]:
    """Yield (name, value) for each line of a configuration file."""
    for line in Path(path).read_text(encoding="utf-8").splitlines():
        if words := shlex.split(line, comments=True):
            yield words[0], " ".join(words[1:])


def apply_settings(settings: Settings) -> None:
    """Apply changed settings, accounts and certificates.

    `appendonly` is only ever changed on the running server. A server that started with `appendonly yes` but had no
    append-only log would begin empty instead of loading its snapshot.
    """
    by_name = {**wanted(settings.live), "appendonly": "yes" if settings.append_only else "no"}
    with Connection(settings.login, settings.address, settings.port) as server:
        for name, value in by_name.items():
            current = server.call("CONFIG", "GET", name)[1:]
            if current != [value] and not is_set_by_a_guard(settings, name, "".join(current)):
                server.call("CONFIG", "SET", name, value)
        server.call("CONFIG", "SET", *(word for name in CERTIFICATE for word in (name, by_name[name])))
        server.call("CONFIG", "REWRITE")
        apply_accounts(server, by_name["aclfile"])


def is_set_by_a_guard(settings: Settings, name: str, value: str) -> bool:
    """Return whether a setting has a value with which a guard stops writes or replication."""
    if name == ACCOUNT:
        return value.startswith(EXCEPT)
    return bool(settings.site) and name == MIN_REPLICAS and value == str(TOO_MANY)


def apply_accounts(server: Connection, path: str) -> None:
    """Apply the accounts in an ACL file one by one. ACL LOAD would disconnect all clients and replicas."""
    rows = {words[1]: words[2:] for words in map(str.split, Path(path).read_text(encoding="utf-8").splitlines())}
    for name, rights in rows.items():
        server.call("ACL", "SETUSER", name, "reset", *rights)
    if removed := set(server.call("ACL", "USERS")) - rows.keys():
        server.call("ACL", "DELUSER", *removed)
