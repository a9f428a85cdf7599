"""Take samples of a server's data, so that they can be compared after a restore."""

import hashlib
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from cluster_node.redis.connection import AnswerError, Client

MAX_KEYS = 1000  # size of the sample from each numbered database
MAX_VALUE_BYTES = 1_000_000  # larger values are left out of the sample
Sample = dict[str, tuple[str, float]]  # maps a key to the digest of its value and its expiry time (0 for none)

# For each type, the command that reads a value, and a function that normalises the result. Results must be
# normalised because the order of elements in memory differs between servers.
VALUE_READERS: Mapping[str, tuple[tuple[object, ...], Callable[[Any], Any]]] = {
    "string": (("GET",), str),
    "list": (("LRANGE", 0, -1), list),
    "set": (("SMEMBERS",), sorted),
    "hash": (("HGETALL",), lambda found: sorted(zip(found[::2], found[1::2], strict=True))),
    "zset": (("ZRANGE", 0, -1, "WITHSCORES"), lambda found: [*found[::2], *map(float, found[1::2])]),
    "stream": (("XRANGE", "-", "+"), list),
}


def key_counts(server: Client) -> dict[str, int]:
    """Return the number of keys in each numbered database that has any."""
    rows = {name[2:]: text for name, text in server.info("keyspace").items() if name[2:].isdigit()}
    return {number: int(text.split(",")[0].split("=")[1]) for number, text in rows.items()}


def select_databases(server: Client, numbers: Iterable[str]) -> Iterator[str]:
    """Select each of the numbered databases, and yield its number while it is selected."""
    for number in numbers:
        server.call("SELECT", number)
        yield number


def sample_keys(server: Client) -> list[str]:
    """Return about MAX_KEYS keys of the selected database, or all keys if it has fewer. Skip large values."""
    keys, cursor = list[str](), "0"
    while len(keys) < MAX_KEYS:
        cursor, page = server.call("SCAN", cursor, "COUNT", MAX_KEYS)
        keys += page
        if cursor == "0":
            break
    return [key for key in keys if (server.call("MEMORY", "USAGE", key) or 0) < MAX_VALUE_BYTES]


def sample_values(server: Client, keys: Iterable[str]) -> Sample:
    """Return digests of the values of these keys in the selected database. Keys that do not exist are left out."""
    digests = {}
    for key in keys:
        kind = server.call("TYPE", key)
        if kind not in VALUE_READERS:
            continue
        (command, *args), normalise = VALUE_READERS[kind]
        try:
            value, ttl_ms = server.call(command, key, *args), server.call("PTTL", key)
        except AnswerError:  # the value was replaced by a value of another type
            continue
        if value:
            digest = hashlib.sha256(repr(normalise(value)).encode()).hexdigest()
            digests[key] = (digest[:16], round(time.time() + ttl_ms / 1000, 1) if ttl_ms >= 0 else 0)
    return digests
