"""The fault tests of test_faults.py, with nginx as the load balancer and apache as the web server.

`make drill` runs this file. In `make test`, test_tls.py reloads nginx and kills a server behind nginx.
"""

from collections.abc import Iterator

import pytest

from tests.figures import report

from .conftest import Stack, running_lab
from .support.data_tier import only_in_drills
from .support.faults import kill_holder, kill_server, reload

pytestmark = only_in_drills

VIP = "10.89.61.100"
TOPOLOGY = """
name: e2e-nginx
provider: podman
network: {subnet: 10.89.61.0/24}
nodes: {lb1: {}, lb2: {}, web1: {}, web2: {}}
load_balancers:
  edge:
    engine: nginx
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.61.100, prefer: lb1}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends:
      shop: {nodes: [web1, web2], port: 8080, server_timeout: 1s}
web:
  shop: {nodes: [web1, web2], engine: apache, port: 8080}
"""


@pytest.fixture(scope="module")
def nginx(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run two nginx load balancers and two apache servers."""
    with running_lab(tmp_path_factory.mktemp("nginx"), TOPOLOGY) as stack:
        yield stack


def test_reloads_fail_no_request(nginx: Stack) -> None:
    load = reload(nginx, VIP, "nginx")
    assert load.good.total() > 200
    assert not load.bad


def test_a_killed_server_fails_no_request(nginx: Stack) -> None:
    load = kill_server(nginx, VIP, "web2")
    assert load.good["web1"] > 50
    assert not load.bad


def test_the_virtual_ip_fails_over_when_its_holder_is_killed(nginx: Stack) -> None:
    report("nginx, holder killed: outage", kill_holder(nginx, VIP), "s", aim=1)
    nginx.settle()
