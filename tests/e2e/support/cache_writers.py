"""The cache clients of `cluster drill`, for tests that change the cluster while these clients write."""

import time
from contextlib import closing
from dataclasses import dataclass, field
from itertools import pairwise
from secrets import token_hex

from cluster_node.drill.entries import EntryWriters
from cluster_node.drill.verdict import OK
from cluster_node.redis.connection import Connection, Login
from cluster_node.redis.drill import TIMEOUT_SECONDS, Entries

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
        self._settings = {
            "name": "cache",
            "addresses": [self.address, *self.other_addresses],
            "port": self.port,
            "user": self.login.user,
            "password": self.login.passwords[0],
            "authority": self.login.authority,
            "replicas": self.replicas,
            "mark": token_hex(4),
        }

        class Lasting(Entries):
            writers, pause, expiry = WRITERS, self.pause, 24 * 3600  # the keys outlast any test

        self._clients = EntryWriters(Lasting, [self._settings], self._record).__enter__()
        self.wait_for_writes(200)
        return self

    def __exit__(self, *_: object) -> None:
        self._clients.__exit__()

    def connect(self) -> Connection:
        """Return a new connection."""
        return Connection(self.login, self.address, self.port, TIMEOUT_SECONDS)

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
        numbers = {number for _, number in self.acknowledged}
        with closing(Entries(self._settings, 0)) as entries:
            return [entries.key(number) for number in sorted(numbers - set(entries.read(sorted(numbers))))]

    def _record(self, _client: str, kind: str, number: int, _reason: str) -> None:
        if kind == OK:
            self.acknowledged.append((time.monotonic(), number))
