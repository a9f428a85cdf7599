"""Compute a digest of all keys, so that the live etcd cluster can be compared with a restored snapshot."""

import base64
import hashlib
from bisect import bisect_right
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from cluster_node.etcd.client import Client, encoded

FIRST_KEY = RANGE_END = "\0"  # the lowest key; as the end of a range, it means "no upper limit"
NO_END = RANGE_END.encode()
PAGE_SIZE = 200  # kept small, because each value can be up to 1.5 MB
RANGE_SIZE = 10_000  # a range with more keys is split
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
    total, hasher = 0, hashlib.sha256()
    for row in read_rows(server, at_revision):
        hasher.update(f"{row['key']} {row['mod_revision']} {row.get('value', '')}\n".encode())
        total += 1
    return total, hasher.hexdigest()


def read_rows(server: Client, at_revision: int) -> Iterator[dict[str, str]]:
    """Yield all keys with their values, in sorted order.

    For each page, etcd walks the index of the whole requested range, whatever the limit. So a large range is split
    first. Otherwise the time would grow with the square of the number of keys.
    """

    def read(first: bytes, end: bytes, **fields: object) -> dict[str, Any]:
        bounds = {"key": base64.b64encode(first).decode(), "range_end": base64.b64encode(end).decode()}
        return server.call("kv/range", TIMEOUT, **bounds, revision=at_revision, **fields)

    start, ends = FIRST_KEY.encode(), [NO_END]  # the ends of nested ranges; the innermost is last
    while ends:
        page = read(start, ends[-1], limit=PAGE_SIZE)
        yield from page.get("kvs", ())
        if not page.get("more"):
            start = ends.pop()
            continue
        start = base64.b64decode(page["kvs"][-1]["key"]) + b"\0"
        if (size := int(page.get("count", 0))) > RANGE_SIZE:
            ends += split_points(start, ends[-1], size // 2, partial(read, start, count_only=True))


def split_points(start: bytes, end: bytes, half: int, count: Callable[[bytes], dict[str, Any]]) -> list[bytes]:
    """Return up to two keys, the higher one first, between which the middle of a range lies.

    The candidates are the ends of the ranges of keys that share their first 1, 2, 3, ... bits with `start`.

    Args:
        half: Half the number of keys from `start` to `end`.
        count: Returns etcd's response with the number of keys from `start` to a key.
    """
    number, bits = int.from_bytes(start, "big"), 8 * len(start)
    following = (((number >> shift) + 1) << shift for shift in range(bits) if not number >> shift & 1)
    keys = [key for key in (each.to_bytes(len(start), "big") for each in following) if end == NO_END or key < end]
    middle = bisect_right(keys, half, key=lambda key: int(count(key).get("count", 0)))
    return keys[max(0, middle - 1) : middle + 1][::-1]
