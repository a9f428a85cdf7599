"""The cache clients of `cluster drill`, for tests that change the cluster while these clients write."""

import time
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path

from cluster_node.drill.caches import TIMEOUT, CacheWriters, find_existing, make_key
from cluster_node.drill.verdict import OK
from cluster_node.redis.connection import Connection, Login

from .command import wait_for

WRITERS = 16
PAUSE = 0.02  # seconds between two writes of a writer


@dataclass
class Writers:
    """Sixteen clients that write through one address. Their keys remain after the `with` block until they expire.

    Attributes:
        replicas: Number of replicas that must confirm a write. With 0, the primary's reply is enough.
        pause: Seconds between two writes of a writer.
        other_addresses: More addresses to try, for clients that use no load balancer.
        acknowledged: Time and number of each acknowledged write.
    """

    address: str
    port: int
    login: Login
    replicas: int = 1
    pause: float = PAUSE
    other_addresses: tuple[str, ...] = ()
    acknowledged: list[tuple[float, int]] = field(default_factory=list, repr=False)

    def __enter__(self) -> "Writers":
        cache = {
            "name": "cache",
            "addresses": [self.address, *self.other_addresses],
            "port": self.port,
            "user": self.login.user,
            "passwords": self.login.passwords,
            "root_certificate": Path(self.login.authority).read_text(),
            "replicas": self.replicas,
            "expiry": 24 * 3600,  # longer than any test
        }
        self._clients = CacheWriters([cache], self._record, WRITERS, self.pause).__enter__()
        self.wait_for_writes(200)
        return self

    def __exit__(self, *_: object) -> None:
        self._clients.stop()
        self._clients.folder.cleanup()

    def connect(self) -> Connection:
        """Return a new connection."""
        return Connection(self.login, self.address, self.port, TIMEOUT)

    def wait_for_writes(self, count: int = 200, seconds: float = 60) -> None:
        """Wait until `count` more writes are acknowledged."""
        goal = len(self.acknowledged) + count
        wait_for("writes to be acknowledged", lambda: len(self.acknowledged) >= goal, seconds)

    @property
    def gap(self) -> float:
        """Return the longest time without an acknowledged write, in seconds."""
        times = sorted(at for at, _ in self.acknowledged)
        return max(after - before for before, after in pairwise(times))

    def lost(self) -> list[str]:
        """Return the acknowledged keys that the cache does not have."""
        numbers, run = {number for _, number in self.acknowledged}, self._clients.run_id
        with self.connect() as connection:
            return [make_key(number, run) for number in sorted(numbers - find_existing(connection, run, numbers))]

    def _record(self, _client: str, kind: str, number: int, _reason: str) -> None:
        if kind == OK:
            self.acknowledged.append((time.monotonic(), number))
