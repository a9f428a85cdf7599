"""The virtual IP moves between two load balancers many times, and no request fails."""

import http.client
import os
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field

import pytest

from .conftest import Stack, running_lab
from .support.client import Load
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

ADDRESS = "10.89.210.100"
TOPOLOGY = """\
name: e2e-drains
provider: podman
lab: {{release: {release}}}
network: {{subnet: 10.89.210.0/24}}
nodes:
  lb1: {{}}
  lb2: {{}}
  web1: {{}}
load_balancers:
  edge:
    engine: {engine}
    nodes: [lb1, lb2]
    virtual_ips: [{{address: 10.89.210.100, prefer: lb1}}]
    vrrp: {{preempt: {preempt}}}
    frontends: {{shop: {{bind: 80, backend: shop}}}}
    backends: {{shop: {{nodes: [web1], port: 8080}}}}
web:
  shop: {{nodes: [web1], port: 8080}}
"""
CASES = {
    "haproxy": {"engine": "haproxy", "preempt": "true", "release": "trixie"},
    "nginx without preemption": {"engine": "nginx", "preempt": "false", "release": "bookworm"},
}
DRAINS = {"haproxy": 10, "nginx": 5}
SLOW_SECONDS = 0.3


def slow_get(address: str, timeout: float) -> tuple[int, str]:
    """Connect, wait, and then send a request. The wait makes it likely that a drain meets an open connection."""
    connection = http.client.HTTPConnection(address, 80, timeout=timeout)
    try:
        connection.connect()
        threading.Event().wait(SLOW_SECONDS)
        return send_request(connection)
    finally:
        connection.close()


def send_request(connection: http.client.HTTPConnection) -> tuple[int, str]:
    """Send a request, and return its status and the node that answered."""
    connection.request("GET", "/")
    response = connection.getresponse()
    response.read()
    return response.status, response.headers.get("X-Served-By", "")


@dataclass
class PersistentClient:
    """A client that reuses its connection until the server sends `Connection: close`. It never retries."""

    connection: http.client.HTTPConnection = field(default_factory=lambda: http.client.HTTPConnection(ADDRESS, 80))

    def get(self, _address: str, timeout: float) -> tuple[int, str]:
        """Send a request, like the function `get`."""
        self.connection.timeout = timeout
        try:
            return send_request(self.connection)
        except (OSError, http.client.HTTPException):
            self.connection.close()
            raise


@pytest.fixture(params=CASES)
def pair(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return a lab with two load balancers."""
    with running_lab(tmp_path_factory.mktemp("drains"), TOPOLOGY.format(**CASES[request.param])) as stack:
        yield stack


def drain_and_undrain(stack: Stack) -> int:
    """Drain and undrain the holder of the virtual IP. Return how often the address moved."""
    holders = [stack.holder(ADDRESS)]
    for action in ("drain", "undrain"):
        done = cluster("node", action, holders[0], "-C", stack.folder, "-o", "json")
        assert done.code == 0, done
        holders.append(stack.holder(ADDRESS))
    assert holders[1] != holders[0]
    return 1 + (holders[2] != holders[1])


def test_no_request_fails_when_the_address_moves(pair: Stack) -> None:
    engine = pair.workspace.topology.load_balancers["edge"].engine
    pair.settle()
    with (
        Load(ADDRESS, clients=4, pause=0.1) as short,
        Load(ADDRESS, clients=4, get=slow_get, pause=0.01) as slow,
        Load(ADDRESS, clients=1, get=PersistentClient().get, pause=0.1) as persistent,
    ):
        moves = sum(drain_and_undrain(pair) for _ in range(DRAINS[engine]))
    for name, load in (("short", short), ("slow", slow), ("persistent", persistent)):
        print(f"{moves} moves, {name} connections: {sum(load.good.values())} pages, {len(load.bad)} failed")
    print(f"load average {os.getloadavg()[1]:.0f}")
    assert not short.bad + slow.bad
    if engine == "haproxy":  # nginx closes idle connections without notice
        assert not persistent.bad
    rerun = cluster("up", pair.folder, "--no-verify", "-o", "json")
    assert (rerun.code, rerun.json["changed"]) == (0, 0), rerun
