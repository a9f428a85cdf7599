"""The test client of a cache in `cluster drill`. It writes keys that expire."""

from collections.abc import Iterator, Sequence

from cluster_node.base.errors import RefusedError
from cluster_node.drill.entries import Settings, Store, UnconfirmedError
from cluster_node.redis.connection import Connection, Login

TIMEOUT_SECONDS, REPLICA_MILLISECONDS = 1.0, 500
BATCH_SIZE = 500  # number of keys per command
EXPIRY_SECONDS = 900


class Entries(Store):
    """The keys of a drill. Without a load balancer, only one of the `addresses` accepts writes.

    The other settings are `port`, `user`, `password`, and `replicas`: how many replicas must confirm a write.
    """

    writers, pause, back_off, expiry = 4, 0.05, 0.1, EXPIRY_SECONDS

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        login = Login(settings["authority"], settings["user"], [settings["password"]])
        address = settings["addresses"][turn % len(settings["addresses"])]
        self.connection = Connection(login, address, settings["port"], TIMEOUT_SECONDS)

    def write(self, number: int) -> None:
        """Write a key, and wait for the replicas."""
        self.connection.call("SET", self.key(number), "written", "EX", self.expiry)
        replicas = self.settings["replicas"]
        if replicas and self.connection.call("WAIT", replicas, REPLICA_MILLISECONDS) < replicas:
            raise UnconfirmedError("not replicated")

    def read(self, numbers: Sequence[int]) -> Iterator[int]:
        """Yield the numbers whose keys the primary has."""
        if self.connection.info("replication").get("role") != "master":
            raise RefusedError("no primary answers")
        for batch in batches(numbers):
            values = self.connection.call("MGET", *map(self.key, batch))
            yield from (number for number, value in zip(batch, values, strict=True) if value is not None)

    def remove(self, numbers: Sequence[int]) -> None:
        """Delete the keys of these numbers."""
        for batch in batches(numbers):
            self.connection.call("DEL", *map(self.key, batch))

    def close(self) -> None:
        """Close the connection."""
        self.connection.close()

    def key(self, number: int) -> str:
        """Return the key of a write."""
        return f"cluster_drill:{self.settings['mark']}:{number}"


def batches(numbers: Sequence[int]) -> Iterator[Sequence[int]]:
    """Yield the numbers in batches of at most BATCH_SIZE."""
    return (numbers[start : start + BATCH_SIZE] for start in range(0, len(numbers), BATCH_SIZE))
