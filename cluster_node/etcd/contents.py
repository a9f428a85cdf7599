"""A digest of all keys, to compare a service with its restored snapshot."""

import base64
import hashlib

from cluster_node.etcd.client import Client, encoded

FIRST = END = "\0"  # etcd reads this as the lowest key, and at the end of a range as "no upper limit"
PAGE = 200  # keys per request; each can have up to 1.5 MB
SECONDS = 60.0


def revision(server: Client) -> int:
    """Return the number of the last change."""
    return int(server.call("kv/range", key=encoded(FIRST))["header"]["revision"])


def count(server: Client) -> int:
    """Return the number of keys."""
    everything = {"key": encoded(FIRST), "range_end": encoded(END)}
    return int(server.call("kv/range", SECONDS, **everything, count_only=True).get("count", 0))


def digest(server: Client, at: int) -> tuple[int, str]:
    """Return the number of keys and their digest at the revision `at`. Later changes affect neither."""
    total, found, start = 0, hashlib.sha256(), encoded(FIRST)
    while True:
        answer = server.call(
            "kv/range", SECONDS, key=start, range_end=encoded(END), revision=at, limit=PAGE
        )  # in the order of the keys
        for row in answer.get("kvs", ()):
            found.update(f"{row['key']} {row['mod_revision']} {row.get('value', '')}\n".encode())
            start = base64.b64encode(base64.b64decode(row["key"]) + b"\0").decode()
            total += 1
        if not answer.get("more"):
            return total, found.hexdigest()
