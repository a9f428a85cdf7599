"""Count and sample keys, so that a restored snapshot can be compared with the live service."""

import hashlib
import json
import random

from cluster_node.zookeeper.accounts import MANAGED_KEYS_PATH, parent_keys, read_value
from cluster_node.zookeeper.client import COUNT, NO_KEY, Client, ZooKeeperError

MAX_KEYS = 1000
INTERNAL_KEY = "/zookeeper"  # ZooKeeper keeps its internal keys below this key
Sample = dict[str, tuple[str, int]]  # maps a key to the digest of its value and the zxid of its last change


def count_keys(server: Client) -> int:
    """Return the number of keys that applications created."""
    managed = {
        key
        for path in json.loads(read_value(server, MANAGED_KEYS_PATH) or "[]")
        for key in (*parent_keys(path), path)
    } - {"/"}
    excluded = (
        1
        + server.call(COUNT, INTERNAL_KEY).number()
        + len(managed)
        + (read_value(server, MANAGED_KEYS_PATH) is not None)
    )
    return server.call(COUNT, "/").number() - excluded


def sample_keys(server: Client) -> list[str]:
    """Return up to MAX_KEYS randomly chosen keys from all levels of the tree."""
    keys, pending = list[str](), ["/"]
    while pending and len(keys) < MAX_KEYS:
        key = pending.pop(random.randrange(len(pending)))
        try:
            names = server.children(key)
        except ZooKeeperError as error:
            if error.code != NO_KEY:
                raise
            continue  # the key was deleted in the meantime, for example because a lock was released
        keys.append(key)
        children = (f"{key.rstrip('/')}/{name}" for name in random.sample(names, min(len(names), MAX_KEYS)))
        pending += [child for child in children if child != INTERNAL_KEY]
    return keys


def sample_values(server: Client, keys: list[str]) -> Sample:
    """Return the digest and the zxid of each key's value. Keys that do not exist are left out."""
    digests = {}
    for key in keys:
        try:
            content, zxid = server.get(key)
        except ZooKeeperError as error:
            if error.code != NO_KEY:
                raise
        else:
            digests[key] = (hashlib.sha256(content).hexdigest(), zxid)
    return digests
