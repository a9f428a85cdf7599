"""`cluster drill --force` with a primary and its replicas. No node takes over by itself, so writes pause.

The module covers three cases that no other test of `cluster drill` covers: this replication mode, a TCP frontend,
and a frontend with an expired certificate.
The module takes about twenty minutes, so only `make drill` runs it.
"""

import signal
import time
from collections.abc import Iterator

import pytest

from cluster_cli.control.database.drill.schema import SCHEMA, TIMER, remove_rows_later
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.shell import find_writer
from tests.figures import report

from .conftest import Stack, running_lab
from .support.data_tier import only_in_drills
from .support.drills import (
    PRIMARY_LOST,
    assert_drills_passed,
    check_primary_replaced,
    drill,
    kill_drill,
    replicas,
    run_forced_drill,
)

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
    frontends: {secure: {bind: 443, backend: shop, tls: {}}, tcp: {bind: 8000, mode: tcp, backend: tcp}}
    backends: {shop: {nodes: [db1, db2, db3], port: 80}, tcp: {nodes: [db1, db2, db3], port: 80, mode: tcp}}
web: {shop: {nodes: [db1, db2, db3]}}
databases: {main: {mode: replication, nodes: [db1, db2, db3], through: edge}}
"""
WRITABLE_FOR_A_MOMENT = 'mariadb -e "SET GLOBAL read_only = 0; DO SLEEP(3); SET GLOBAL read_only = 1"'


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("drills-replication"), TOPOLOGY) as stack:
        yield stack


@pytest.mark.parametrize(
    "fault",
    ["all-nodes-killed", "node-cut-off", "process-killed", "process-frozen", "data-corrupted"],
)
def test_the_primary_returns_and_loses_no_write(shop: Stack, fault: str) -> None:
    run_forced_drill(shop, f"database/main/{fault}")


def test_the_primary_returns_after_the_replicas_have_dropped_their_connections(shop: Stack) -> None:
    """Cut off the primary for 30 s, and check that the cluster becomes healthy again.

    The replicas drop their connections to the primary after 20 s. If the primary did not get TCP resets for these
    connections afterwards, it would hang for 15 minutes.
    """
    row = run_forced_drill(shop, "database/main/node-cut-off", options=("--seconds", "30"))
    report("primary cut off for 30 s: healthy after", row["moments"]["healthy"], "s", aim=120)


def test_a_replica_replaces_a_lost_primary(shop: Stack) -> None:
    check_primary_replaced(shop)
    [row] = drill(shop, PRIMARY_LOST, "--force", "--node", min(replicas(shop))).json["drills"]
    assert "only the writable primary" in row["impossible"]


@pytest.mark.parametrize(
    ("name", "after", "sent"),
    [
        (PRIMARY_LOST, "failover: promote", signal.SIGKILL),
        (PRIMARY_LOST, "the fault has ended", signal.SIGINT),
        ("database/main/node-killed", "fault", signal.SIGKILL),
    ],
)
def test_writes_resume_after_a_killed_drill(shop: Stack, name: str, after: str, sent: int) -> None:
    shop.settle()
    before = replicas(shop)
    kill_drill(shop, name, after, 0.5, "--force", signum=sent)
    assert (replicas(shop) != before) == (name == PRIMARY_LOST)


def test_only_a_primary_with_a_replica_runs_the_timer_that_removes_test_rows(shop: Stack) -> None:
    live, query = LiveDatabase("main", shop.workspace.topology.databases["main"], shop.workspace), "SHOW SCHEMAS"
    primary, others = find_writer(live), replicas(shop)
    live.query(primary, f"CREATE SCHEMA {SCHEMA}")
    for statement, is_kept in (("STOP SLAVE IO_THREAD", True), ("START SLAVE IO_THREAD", False)):
        for node in others:
            live.query(node, statement)
        remove_rows_later(live)
        time.sleep(3)
        shop.on(primary, f"systemctl start --wait {TIMER}.service; systemctl stop {TIMER}.timer; true")
        assert ([SCHEMA] in live.query(primary, query)) == is_kept
    for node in others:
        shop.on(node, f"systemctl stop {TIMER}.timer")


def test_a_tcp_client_is_served_while_a_load_balancer_is_stopped(shop: Stack) -> None:
    shop.settle()
    done = drill(shop, "load-balancer/edge/process-stopped")
    assert_drills_passed(done)
    [client] = [row for row in done.json["drills"][0]["clients"] if row["name"].startswith("edge/tcp ")]
    assert client["requests"] > 100


def test_a_second_writable_node_fails_a_drill(shop: Stack) -> None:
    shop.settle()
    replica = min(replicas(shop))
    shop.on(replica, f"systemd-run --on-active=25 --timer-property=AccuracySec=1s sh -c '{WRITABLE_FOR_A_MOMENT}'")
    [row] = drill(shop, "web/shop/process-stopped", "--seconds", "40").json["drills"]
    assert any("two nodes accepted writes" in reason for reason in row["reasons"]), row["reasons"]


def test_clients_reject_the_expired_certificate_of_a_frontend(shop: Stack) -> None:
    [row] = drill(shop, "load-balancer/edge/certificate-expired", "--force").json["drills"]
    assert "expired" in row["clients"][0]["error"]
    assert row["moments"]["healthy"] is not None, row["reasons"]
