"""Samples of the data of a server, which are compared after a restore."""

import hashlib
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from cluster_node.redis.connection import AnswerError, Client

MOST_KEYS = 1000  # size of the sample from each numbered database
MOST_BYTES = 1_000_000  # larger values are left out
Sample = dict[str, tuple[str, float]]  # maps a key to the digest of its value and its expiry time (0 for none)

# For each type, the command that reads a value, and a function that normalises the result. Results must be
# normalised because the order of elements in memory differs between servers.
READ: Mapping[str, tuple[tuple[object, ...], Callable[[Any], Any]]] = {
    "string": (("GET",), str),
    "list": (("LRANGE", 0, -1), list),
    "set": (("SMEMBERS",), sorted),
    "hash": (("HGETALL",), lambda found: sorted(zip(found[::2], found[1::2], strict=True))),
    "zset": (("ZRANGE", 0, -1, "WITHSCORES"), lambda found: [*found[::2], *map(float, found[1::2])]),
    "stream": (("XRANGE", "-", "+"), list),
}


def databases(server: Client) -> dict[str, int]:
    """Return the number of keys in each numbered database that has any."""
    rows = {name[2:]: text for name, text in server.info("keyspace").items() if name[2:].isdigit()}
    return {number: int(text.split(",")[0].split("=")[1]) for number, text in rows.items()}


def each_database(server: Client, numbers: Iterable[str]) -> Iterator[str]:
    """Select one numbered database after the other, and yield their numbers."""
    for number in numbers:
        server.call("SELECT", number)
        yield number


def some_keys(server: Client) -> list[str]:
    """Return keys of the selected database, all of them if there are few."""
    found, cursor = list[str](), "0"
    while len(found) < MOST_KEYS:
        cursor, page = server.call("SCAN", cursor, "COUNT", MOST_KEYS)
        found += page
        if cursor == "0":
            break
    return [key for key in found if (server.call("MEMORY", "USAGE", key) or 0) < MOST_BYTES]


def sample(server: Client, keys: Iterable[str]) -> Sample:
    """Return digests of the values of these keys in the selected database. Keys that do not exist are left out."""
    found = {}
    for key in keys:
        kind = server.call("TYPE", key)
        if kind not in READ:
            continue
        (command, *rest), normal = READ[kind]
        try:
            value, left = server.call(command, key, *rest), server.call("PTTL", key)
        except AnswerError:  # the value was replaced by a value of another type
            continue
        if value:
            digest = hashlib.sha256(repr(normal(value)).encode()).hexdigest()
            found[key] = (digest[:16], round(time.time() + left / 1000, 1) if left >= 0 else 0)
    return found
