"""The test client of the S3 gateway in `cluster drill`. It writes small objects through the load balancer."""

import re
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property

from cluster_node.ceph.s3 import Client
from cluster_node.ceph.tools import CHECK_BUCKET
from cluster_node.drill.entries import Store


class Entries(Store):
    """The objects of a drill. Each contains its own name. The settings are the fields of `Client`."""

    writers, pause = 2, 0.3

    @cached_property
    def client(self) -> Client:
        """Return the client of the account for checks."""
        fields = ("host", "port", "access_key", "secret_key", "authority")
        return Client(**{key: self.settings[key] for key in fields}, seconds=10)

    def write(self, number: int) -> None:
        """Write an object."""
        self.client.demand("PUT", self.path(number), self.path(number).encode())

    def read(self, numbers: Sequence[int]) -> Iterator[int]:
        """Yield the objects that are intact."""
        with ThreadPoolExecutor(4) as pool:
            bodies = pool.map(lambda number: self.client.request("GET", self.path(number))[1], numbers)
            yield from (it for it, body in zip(numbers, bodies, strict=True) if body == self.path(it).encode())

    def remove(self, _numbers: Sequence[int]) -> None:
        """Remove the objects of all drills."""
        listing = f"/{CHECK_BUCKET}?prefix=drill-"
        while names := re.findall(r"<Key>([\w-]+)</Key>", self.client.demand("GET", listing).decode()):
            with ThreadPoolExecutor(4) as pool:
                list(pool.map(lambda name: self.client.demand("DELETE", f"/{CHECK_BUCKET}/{name}"), names))

    def path(self, number: int) -> str:
        """Return the path of an object."""
        return f"/{CHECK_BUCKET}/drill-{self.settings['mark']}-{number}"
