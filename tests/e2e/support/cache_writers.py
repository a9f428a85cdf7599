"""Writers to a cache, which remember every key that was acknowledged."""

import itertools
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise
from types import TracebackType

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection, Login

from .command import wait_for

WRITERS = 16
SECONDS = 1.0  # timeout of a command
PAUSE = 0.02  # seconds between two writes of a writer
RUNS = itertools.count(int(time.time()))
AT_ONCE = 500  # keys that are read with one command


@dataclass
class Writers:
    """Sixteen clients that write through one address.

    Attributes:
        replicas: Number of replicas that must confirm a write. With 0, the primary's answer is enough.
        acknowledged: Time and key of each acknowledged write.
    """

    address: str
    port: int
    login: Login
    replicas: int = 1
    acknowledged: list[tuple[float, str]] = field(default_factory=list)

    def __post_init__(self) -> None:
        self._over = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=(i,), daemon=True) for i in range(WRITERS)]
        self._run = next(RUNS)

    def __enter__(self) -> "Writers":
        for thread in self._threads:
            thread.start()
        self.go_on(200)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._over.set()
        for thread in self._threads:
            thread.join(30)

    def connect(self) -> Connection:
        """Return a new connection."""
        return Connection(self.login, self.address, self.port, SECONDS)

    def go_on(self, number: int = 200, seconds: float = 60) -> None:
        """Wait until `number` more writes are acknowledged."""
        goal = len(self.acknowledged) + number
        wait_for("writes to be acknowledged", lambda: len(self.acknowledged) >= goal, seconds)

    @property
    def gap(self) -> float:
        """Return the longest time without an acknowledged write, in seconds."""
        times = sorted(at for at, _ in self.acknowledged)
        return max(after - before for before, after in pairwise(times))

    def lost(self) -> list[str]:
        """Return the acknowledged keys that the cache does not have."""
        keys = [key for _, key in self.acknowledged]
        with self.connect() as connection:
            found = [
                value
                for start in range(0, len(keys), AT_ONCE)
                for value in connection.call("MGET", *keys[start : start + AT_ONCE])
            ]
        return [key for key, value in zip(keys, found, strict=True) if value is None]

    def _write(self, writer: int) -> None:
        """Write new keys until the end. After an error, connect again and continue with the next key."""
        keys = self._keys(writer)
        while not self._over.is_set():
            try:
                with self.connect() as connection:
                    while not self._over.wait(PAUSE):
                        self._write_one(connection, next(keys))
            except (OSError, RefusedError):
                self._over.wait(0.1)

    def _keys(self, writer: int) -> Iterator[str]:
        """Yield new keys."""
        return (f"{self._run}:{writer}:{number}" for number in itertools.count())

    def _write_one(self, connection: Connection, key: str) -> None:
        """Write a key, and remember it if enough replicas have confirmed it."""
        connection.call("SET", key, "written")
        if not self.replicas or connection.call("WAIT", self.replicas, int(SECONDS * 500)) >= self.replicas:
            self.acknowledged.append((time.monotonic(), key))
