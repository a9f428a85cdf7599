"""Web clients for tests: single requests, and continuous load from the clients of `cluster drill`."""

import asyncio
import http.client
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import pairwise

from cluster_node.drill.verdict import OK
from cluster_node.drill.web import Response, WebClients

POLL_SECONDS = 0.010


def get(address: str, path: str = "/", timeout: float = 3.0) -> Response:
    """Send a request over a new connection, and return its status and the node that responded."""
    connection = http.client.HTTPConnection(address, 80, timeout=timeout)
    try:
        connection.request("GET", path, headers={"Connection": "close"})
        response = connection.getresponse()
        response.read()
        return response.status, response.headers.get("X-Served-By", "")
    finally:
        connection.close()


@dataclass(frozen=True)
class TlsSettings:
    """TLS on port 443, with a certificate that must be valid for `name`."""

    root_certificate: str
    name: str


@dataclass
class Load:
    """Clients that keep sending requests, and open a new connection for each one. Only status 200 is a success.

    Attributes:
        pause: Seconds between the requests of a client. Without a pause, the clients use a whole processor and
            slow down the rest of the test.
        patience: Seconds after which a request counts as failed.
        get: A function that replaces the default request. It takes the address and a timeout.
        good: Number of successful responses from each node.
        moments: The value of time.monotonic() at each successful response.
        bad: The reason of each failed request.
    """

    address: str
    clients: int = 8
    pause: float = 0.0
    patience: float = 10.0
    tls: TlsSettings | None = None
    get: Callable[..., Response] | None = None
    good: Counter[str] = field(default_factory=Counter)
    moments: list[float] = field(default_factory=list)
    bad: list[str] = field(default_factory=list)

    def __enter__(self) -> "Load":
        client = {"name": "", "address": self.address, "scheme": "http", "port": 80, "host": self.address}
        client |= {"every": self.pause, "patience": self.patience, "waits": True}
        if tls := self.tls:
            client |= {"scheme": "https", "port": 443, "host": tls.name, "root_certificate": tls.root_certificate}
        self._clients = WebClients(
            [client] * self.clients, self._record, self._send_request if self.get else None
        ).__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self._clients.__exit__(None, None, None)

    async def _send_request(self, *_: object) -> Response:
        assert self.get
        return await asyncio.to_thread(self.get, self.address, timeout=self.patience)

    def _record(self, _client: str, kind: str, status: int, text: str) -> None:
        if (kind, status) == (OK, 200):
            self.good[text] += 1
            self.moments.append(time.monotonic())
        else:
            self.bad.append(f"status {status}" if kind == OK else text)

    def run(self, seconds: float) -> None:
        """Let the clients run for this number of seconds."""
        time.sleep(seconds)

    def gap(self, since: float) -> float:
        """Return the longest time between two successful responses after `since`, in seconds."""
        times = [since, *(timestamp for timestamp in self.moments if timestamp > since)]
        return max((later - earlier for earlier, later in pairwise(times)), default=0.0)
