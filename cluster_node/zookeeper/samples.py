"""Samples of keys, to compare a service with its restored snapshot."""

import hashlib
import json
import random

from cluster_node.zookeeper.accounts import RECORD, parents, value
from cluster_node.zookeeper.client import COUNT, NO_KEY, Client, ZooKeeperError

MOST = 1000
OWN = "/zookeeper"  # keys of ZooKeeper itself
Sample = dict[str, tuple[str, int]]  # maps a key to the digest of its value and the zxid of its last change


def count(server: Client) -> int:
    """Return the number of keys that applications created."""
    own = {key for each in json.loads(value(server, RECORD) or "[]") for key in (*parents(each), each)} - {"/"}
    others = 1 + server.call(COUNT, OWN).number() + len(own) + (value(server, RECORD) is not None)
    return server.call(COUNT, "/").number() - others


def some_keys(server: Client) -> list[str]:
    """Return up to a thousand keys, from all levels."""
    found, left = list[str](), ["/"]
    while left and len(found) < MOST:
        key = left.pop(random.randrange(len(left)))
        try:
            names = server.children(key)
        except ZooKeeperError as error:
            if error.code != NO_KEY:
                raise
            continue  # deleted in the meantime, such as a lock that was released
        found.append(key)
        below = (f"{key.rstrip('/')}/{name}" for name in random.sample(names, min(len(names), MOST)))
        left += [each for each in below if each != OWN]
    return found


def sample(server: Client, keys: list[str]) -> Sample:
    """Return the values of these keys. Missing ones are left out."""
    found = {}
    for key in keys:
        try:
            content, changed = server.get(key)
        except ZooKeeperError as error:
            if error.code != NO_KEY:
                raise
        else:
            found[key] = (hashlib.sha256(content).hexdigest(), changed)
    return found
