"""Compute a digest of all keys, so that the live etcd cluster can be compared with a restored snapshot."""

import base64
import hashlib

from cluster_node.etcd.client import Client, encoded

FIRST_KEY = RANGE_END = "\0"  # the lowest key; as the end of a range, it means "no upper limit"
PAGE_SIZE = 200  # kept small, because each value can be up to 1.5 MB
TIMEOUT = 60.0


def current_revision(server: Client) -> int:
    """Return the current revision, which is the number of the last change."""
    return int(server.call("kv/range", key=encoded(FIRST_KEY))["header"]["revision"])


def count_keys(server: Client) -> int:
    """Return the number of keys."""
    all_keys = {"key": encoded(FIRST_KEY), "range_end": encoded(RANGE_END)}
    return int(server.call("kv/range", TIMEOUT, **all_keys, count_only=True).get("count", 0))


def compute_digest(server: Client, at_revision: int) -> tuple[int, str]:
    """Return the number of keys and their digest at a revision. Later changes do not affect the result."""
    total, hasher, start = 0, hashlib.sha256(), encoded(FIRST_KEY)
    while True:
        # etcd returns the keys in sorted order
        response = server.call(
            "kv/range", TIMEOUT, key=start, range_end=encoded(RANGE_END), revision=at_revision, limit=PAGE_SIZE
        )
        for row in response.get("kvs", ()):
            hasher.update(f"{row['key']} {row['mod_revision']} {row.get('value', '')}\n".encode())
            start = base64.b64encode(base64.b64decode(row["key"]) + b"\0").decode()
            total += 1
        if not response.get("more"):
            return total, hasher.hexdigest()
