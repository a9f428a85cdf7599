"""The test client of etcd in `cluster drill`. It runs on a member, and logs in with that node's settings."""

import base64
from collections.abc import Sequence

from cluster_node.base.files import read_json
from cluster_node.drill.entries import Settings, Store
from cluster_node.etcd.client import ROOT, SETTINGS, Client, encoded, end_of

LOGIN_SECONDS, WRITE_SECONDS, READ_SECONDS = 2.0, 1.0, 30.0


class Entries(Store):
    """The keys below the setting `prefix`. Turn 0 connects to this node's member, later turns to the others."""

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        own = read_json(SETTINGS)
        members = list(dict.fromkeys([own["node"], *own["addresses"]]))
        self.client = Client(own, members[turn % len(members)])
        login = self.client.call("auth/authenticate", LOGIN_SECONDS, name=ROOT, password=own["password"])
        self.client.token, self.prefix = login["token"], f"{settings['prefix']}/{settings['mark']}-"

    def write(self, number: int) -> None:
        """Write a key."""
        self.client.call("kv/put", WRITE_SECONDS, key=encoded(f"{self.prefix}{number}"))

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the keys that the member has. It answers from its own data."""
        rows = self.client.call("kv/range", READ_SECONDS, **key_range(self.prefix)).get("kvs", ())
        return [int(base64.b64decode(row["key"]).decode().removeprefix(self.prefix)) for row in rows]

    def remove(self, _numbers: Sequence[int]) -> None:
        """Delete the keys of all drills."""
        self.client.call("kv/deleterange", READ_SECONDS, **key_range(f"{self.settings['prefix']}/"))


def key_range(prefix: str) -> dict[str, str]:
    """Return the fields of a request that select all keys with a prefix."""
    return {"key": encoded(prefix), "range_end": encoded(end_of(prefix))}
