"""Change the settings of a running server without a restart."""

import shlex
from collections.abc import Iterator
from pathlib import Path

from cluster_node.redis.append_only import apply_append_only
from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import Settings

# Settings that name certificate files. These settings are always sent to the server again, because a file's
# content can change while its name stays the same.
CERTIFICATE_SETTINGS = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file")
# site_guard.py blocks writes by requiring more replicas than any cache has.
MIN_REPLICAS, TOO_MANY_REPLICAS = "min-replicas-to-write", 1000
# To keep a replica disconnected, replica_guard.py makes it log in with an account that the primary does not have.
# That account's name is this prefix followed by the primary's address.
ACCOUNT_SETTING, EXCEPT_PREFIX = "masteruser", "cluster_except_"
REPLY_SECONDS = 60.0  # a replica that starts to load a copy does not respond while it frees its old data


def read_config(path: str) -> dict[str, str]:
    """Return the settings in a configuration file and in the files that it includes."""
    settings: dict[str, str] = {}
    for name, value in read_directives(path):
        settings |= read_config(value) if name == "include" else {name: value}
    return settings


def read_directives(path: str) -> Iterator[tuple[str, str]]:
    """Yield (name, value) for each line of a configuration file."""
    for line in Path(path).read_text(encoding="utf-8").splitlines():
        if words := shlex.split(line, comments=True):
            yield words[0], " ".join(words[1:])


def apply_settings(settings: Settings) -> None:
    """Apply changed settings, accounts and certificates.

    The append-only log comes first, so that snapshots end only when it is complete.
    """
    desired = read_config(settings.live)
    with Connection(settings.login, settings.address, settings.port, REPLY_SECONDS) as server:
        apply_append_only(server, settings, takes_snapshots=bool(desired["save"]))
        for name, value in desired.items():
            current = server.call("CONFIG", "GET", name)[1:]
            if current != [value] and not is_set_by_a_guard(settings, name, "".join(current)):
                server.call("CONFIG", "SET", name, value)
        server.call("CONFIG", "SET", *(word for name in CERTIFICATE_SETTINGS for word in (name, desired[name])))
        server.call("CONFIG", "REWRITE")
        apply_accounts(server, desired["aclfile"])


def is_set_by_a_guard(settings: Settings, name: str, value: str) -> bool:
    """Return whether site_guard.py or replica_guard.py has set this value to block writes or replication."""
    if name == ACCOUNT_SETTING:
        return value.startswith(EXCEPT_PREFIX)
    return bool(settings.site) and name == MIN_REPLICAS and value == str(TOO_MANY_REPLICAS)


def apply_accounts(server: Connection, path: str) -> None:
    """Apply the accounts in an ACL file one by one, because ACL LOAD would disconnect all clients and replicas."""
    accounts = {
        words[1]: words[2:] for words in map(str.split, Path(path).read_text(encoding="utf-8").splitlines())
    }
    for name, rules in accounts.items():
        server.call("ACL", "SETUSER", name, "reset", *rules)
    if removed := set(server.call("ACL", "USERS")) - accounts.keys():
        server.call("ACL", "DELUSER", *removed)
