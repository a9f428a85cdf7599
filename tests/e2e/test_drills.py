"""`cluster drill` and `cluster bench` with a database, a cache, logs and backups.

The module takes about 80 minutes, so only `make drill` runs it.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import Stack, running_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import (
    CLIENT_LEFTOVERS,
    FAULT_LEFTOVERS,
    assert_drills_passed,
    drill,
    kill_drill,
    leftovers,
    run_forced_drill,
    targets,
)
from .support.status_page import Browser

pytestmark = only_in_drills

# No frontend has TLS, because on two cores the handshakes would starve the health checks of the cache.
TOPOLOGY = """
name: e2e-drills
provider: podman
network: {subnet: 10.89.178.0/24}
nodes: {lb1: {}, lb2: {}, db1: {weight: 2}, db2: {}, db3: {}, bak1: {}}
time: {servers: [lb1]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.178.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [db1, db2, db3], port: 80, sticky: cookie}}
web: {shop: {nodes: [db1, db2, db3]}}
databases: {main: {nodes: [db1, db2, db3], through: edge}}
caches: {sessions: {nodes: [db1, db2, db3], through: edge, backup: true}}
logs: {nodes: [bak1]}
backup: {nodes: [bak1]}
monitoring: {nodes: [lb2], interval: 5s}
"""
# The web servers, the database and the cache share their nodes, so a fault on several of these nodes hits all
# three services. Such faults are therefore listed only for the database.
OUTAGE_FAULTS = (
    "load-balancer/edge/port-blocked",
    "load-balancer/edge/servers-cut-off",
    "load-balancer/edge/two-nodes-killed",
    "load-balancer/edge/all-nodes-killed",
    "database/main/all-links-cut",
    "database/main/certificate-expired",
    "database/main/two-nodes-killed",
    "database/main/all-nodes-killed",
    "logs/receivers/certificate-expired",
    "logs/sender/certificate-expired",
)
# The tests accept that a drill with --force fails because of an outage. For the drills listed here, they accept a
# further reason. When both load balancers are killed, an alert can be missing, because one of them is the only
# monitoring node. When all of the cache's nodes are killed, writes can be lost, because only the last snapshot
# survives.
OTHER_REASONS = {
    "load-balancer/edge/two-nodes-killed": ["no alert detected"],
    "load-balancer/edge/all-nodes-killed": ["no alert detected"],
    "database/main/all-nodes-killed": ["cache sessions: "],
}
DATA_FAULTS = (  # These need --force. `rows-deleted` also shows that backups still work after `all-nodes-killed`.
    "database/main/data-lost",
    "database/main/data-corrupted",
    "backup/main/rows-deleted",
    "logs/sender/log-flood",
)


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("drills"), TOPOLOGY) as stack:
        yield stack


@pytest.mark.parametrize("target", targets(TOPOLOGY))
def test_each_drill_meets_the_objectives(shop: Stack, target: str) -> None:
    assert_drills_passed(drill(shop, target))


@pytest.mark.parametrize("name", OUTAGE_FAULTS)
def test_a_fault_that_interrupts_clients_ends_and_loses_no_write(shop: Stack, name: str) -> None:
    run_forced_drill(shop, name, *OTHER_REASONS.get(name, ()))


@pytest.mark.parametrize("name", DATA_FAULTS)
def test_a_fault_that_harms_data_meets_the_objectives(shop: Stack, name: str) -> None:
    assert_drills_passed(drill(shop, name, "--force"))


@pytest.mark.parametrize(
    ("fault", "fewest", "most"),
    [
        ("queue-full", 1, 400),
        ("stopped-with-backlog", 0, 0),
        ("killed-with-backlog", 0, 0),
        ("receivers-untrusted", 0, 0),
    ],
)
def test_a_sender_loses_only_the_documented_records(shop: Stack, fault: str, fewest: int, most: int) -> None:
    """The client writes 300 records during the fault. Between `fewest` and `most` records may be lost.

    40 are written before the cut, 50 fit into a short queue, and 128 wait in the sender's window of unacknowledged
    records.
    """
    row = run_forced_drill(shop, f"logs/sender/{fault}", "records of ")
    [lost] = [client["lost"] for client in row["clients"] if client["name"].startswith("records of ")]
    assert fewest <= lost <= most


def test_a_drill_keeps_a_copy_that_a_user_restored(shop: Stack) -> None:
    assert cluster("restore", "main", "--to", "scratch", "-C", shop.folder, timeout=600).code == 0
    [row] = drill(shop, "backup/main/rows-deleted", "--force").json["drills"]
    assert "cluster restore main --discard" in row["impossible"]
    assert shop.on("bak1", "systemctl is-active cluster-backup-scratch@main").strip() == "active"
    assert cluster("restore", "main", "--discard", "-C", shop.folder).code == 0


def test_the_backup_of_a_killed_drill_is_repeated(shop: Stack) -> None:
    """Kill a drill that makes a backup fail, and check that the cluster becomes healthy again.

    The cluster is healthy only after the backup has been repeated successfully. The test takes about a minute.
    """
    shop.settle()
    kill_drill(shop, "backup/main/repository-damaged", "fault", 10)


def test_clients_can_run_on_a_node(shop: Stack) -> None:
    done = drill(shop, "load-balancer/edge/node-killed", "--clients-on", "db2")
    assert_drills_passed(done)
    assert [client["lost"] for client in done.json["drills"][0]["clients"]] == [None, 0, 0]


def test_status_and_its_page_show_the_last_drill(shop: Stack, tmp_path: Path) -> None:
    name = "web/shop/process-stopped"
    assert_drills_passed(drill(shop, name))
    status = shop.status()
    assert (status["drills"][0]["drill"], status["drills"][0]["verdict"]) == (name, "passed")
    assert name in cluster("status", shop.folder).out
    browser, newest = Browser(shop, tmp_path), (status["runs"][0]["run"], "ok")
    wait_for("the page to show the drill", lambda: browser.content().runs[0] == newest, 30, every=1)
    assert name in browser.get()


def test_the_backups_are_intact_after_all_drills(shop: Stack) -> None:
    for command in ("run", "verify"):
        done = cluster("backup", command, "main", "-C", shop.folder)
        assert done.code == 0, done


@pytest.mark.parametrize("target", ["edge/shop", "database/main"])
def test_bench_follows_the_weights_and_hardly_any_request_fails(shop: Stack, target: str) -> None:
    """Servers get requests in proportion to their weights. Hardly any request fails during a reload or a drain."""
    done = cluster("bench", target, "-C", shop.folder, "-o", "json")
    assert done.code == 0, done
    parts = {row["part"]: row for row in done.json["parts"]}
    print(target, {name: (row["per_second"], row["latency"]["99"]) for name, row in parts.items()})
    assert "reload" in parts
    assert max(row["failed_percent"] for row in parts.values()) < 1
    assert all(abs(row["percent"] - (row["by_weight"] or row["percent"])) < 2 for row in done.json["servers"])
    if target == "edge/shop":
        assert "drain" in parts  # not for the database, where one server gets all writes
        assert [row["by_weight"] for row in done.json["servers"]] == [50, 25, 25]
        assert (done.json["sticky"]["by"], done.json["sticky"]["moved"]) == ("cookie", 0)
        assert done.json["sticky"]["requests"] > 100


def test_drills_leave_nothing_behind(shop: Stack) -> None:
    assert not any(leftovers(shop, node, FAULT_LEFTOVERS) for node in shop.workspace.topology.nodes)
    assert shop.on("db1", CLIENT_LEFTOVERS) == ""
    assert shop.on("bak1", "ls /var/lib/cluster-backup/scratch | grep look; true") == ""
