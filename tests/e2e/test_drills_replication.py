"""`cluster drill --force` with a primary and its replicas. No other node takes over, so writes pause.

No other test runs the command in this mode, or with an expired certificate of a frontend. It takes about twelve
minutes, so only `make drill` runs it.
"""

from collections.abc import Iterator

import pytest

from .conftest import Stack, running
from .support.data_tier import only_in_drills
from .support.drills import drill, end_and_lose_nothing

pytestmark = only_in_drills

TOPOLOGY = """
name: e2e-drills-replication
provider: podman
network: {subnet: 10.89.180.0/24}
nodes: {lb1: {}, db1: {}, db2: {}, db3: {}, lb2: {}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.180.100}]
    frontends: {secure: {bind: 443, backend: shop, tls: {}}}
    backends: {shop: {nodes: [db1, db2, db3], port: 80}}
web: {shop: {nodes: [db1, db2, db3]}}
databases: {main: {mode: replication, nodes: [db1, db2, db3], through: edge}}
"""
WRITABLE_FOR_A_MOMENT = 'mariadb -e "SET GLOBAL read_only = 0; DO SLEEP(3); SET GLOBAL read_only = 1"'


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running(tmp_path_factory.mktemp("drills-replication"), TOPOLOGY) as found:
        yield found


@pytest.mark.parametrize(
    "fault",
    ["node-killed", "all-nodes-killed", "node-cut-off", "process-killed", "process-frozen", "data-corrupted"],
)
def test_the_primary_returns_and_loses_no_write(shop: Stack, fault: str) -> None:
    end_and_lose_nothing(shop, f"database/main/{fault}")


def test_the_primary_returns_after_the_replicas_have_forgotten_their_connections(shop: Stack) -> None:
    """The replicas forget them after 20 s. Without their resets, the primary would then hang for 15 minutes."""
    row = end_and_lose_nothing(shop, "database/main/node-cut-off", options=("--seconds", "30"))
    assert row["moments"]["healthy"] < 120


def test_a_second_writable_node_fails_a_drill(shop: Stack) -> None:
    shop.settle()
    replica = min(shop.status()["databases"]["main"]["replicas"])
    shop.on(replica, f"systemd-run --on-active=25 --timer-property=AccuracySec=1s sh -c '{WRITABLE_FOR_A_MOMENT}'")
    [row] = drill(shop, "web/shop/process-stopped", "--seconds", "40").json["drills"]
    assert any("two nodes accepted writes" in reason for reason in row["reasons"]), row["reasons"]


def test_clients_reject_the_expired_certificate_of_a_frontend(shop: Stack) -> None:
    [row] = drill(shop, "load-balancer/edge/certificate-expired", "--force").json["drills"]
    assert "expired" in row["clients"][0]["error"]
    assert row["moments"]["healthy"] is not None, row["reasons"]
