"""The test client of ZooKeeper in `cluster drill`. It runs on a member, and logs in with that node's settings."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster_node.base.files import read_json
from cluster_node.drill.entries import Settings, Store
from cluster_node.zookeeper.client import NO_KEY, ROOT, SETTINGS, Client, ZooKeeperError
from cluster_node.zookeeper.messages import ALL, AclEntry, identity

WRITE_SECONDS, READ_SECONDS = 2.0, 30.0
KEY_EXISTS = -110  # an error code of ZooKeeper


class Entries(Store):
    """The keys below the setting `prefix`. Turn 0 connects to this node's member, later turns to the others."""

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        own = read_json(SETTINGS)
        members = list(dict.fromkeys([own["node"], *own["addresses"]]))
        self.client = Client(own, members[turn % len(members)], WRITE_SECONDS)
        self.client.log_in(ROOT, own["password"])
        self.acl = [AclEntry(ALL, "digest", identity(ROOT, own["password"]))]
        self.parent, self.name, self.has_parent = settings["prefix"], f"{settings['mark']}-", False

    def write(self, number: int) -> None:
        """Create a key."""
        if not self.has_parent:
            with ignoring(KEY_EXISTS):
                self.client.create(self.parent, b"", self.acl)
            self.has_parent = True
        self.client.create(f"{self.parent}/{self.name}{number}", b"", self.acl)

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the keys that the member has. It answers from its own data."""
        return [int(name.removeprefix(self.name)) for name in self.names() if name.startswith(self.name)]

    def remove(self, _numbers: Sequence[int]) -> None:
        """Delete the keys of all drills, and their parent."""
        for path in (*(f"{self.parent}/{name}" for name in self.names()), self.parent):
            with ignoring(NO_KEY):
                self.client.delete(path)

    def close(self) -> None:
        """End the session."""
        self.client.__exit__(None, None, None)

    def names(self) -> list[str]:
        """Return the names of all keys below the prefix."""
        self.client.socket.settimeout(READ_SECONDS)
        with ignoring(NO_KEY):
            return self.client.children(self.parent)
        return []


@contextmanager
def ignoring(code: int) -> Iterator[None]:
    """Suppress the error with this code."""
    try:
        yield
    except ZooKeeperError as error:
        if error.code != code:
            raise
