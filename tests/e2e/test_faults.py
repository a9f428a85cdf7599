"""Interruptions that clients see when nodes and services fail."""

import statistics
import time
from contextlib import ExitStack

import pytest

from tests.figures import report_outage

from .conftest import Stack
from .support.client import get
from .support.command import cluster, wait_for
from .support.data_tier import DRILL, only_in_drills
from .support.faults import injected_fault, kill_holder, kill_server, measure_outage, reload

VIP = "10.89.60.100"
KILLS = 10 if DRILL else 1
FAILOVER_SECONDS = 1.0


def test_the_virtual_ip_fails_over_when_its_holder_is_killed(stack: Stack) -> None:
    gaps = [kill_holder(stack, VIP) for _ in range(KILLS)]
    report_outage("holder of the virtual IP killed: median outage", statistics.median(gaps), aim=FAILOVER_SECONDS)


def test_the_virtual_ip_leaves_a_stopped_balancer(stack: Stack) -> None:
    """The holder releases the address at once. The health check would move it later, and without FAULT."""
    stack.settle()
    holder, journal = stack.holder(VIP), f"journalctl -q -u keepalived --since @{int(time.time())}"
    stopped = injected_fault(stack, "load-balancer/edge/process-stopped", holder)
    with ExitStack() as faults:
        gap = measure_outage(VIP, lambda: faults.enter_context(stopped))
        assert "Entering FAULT STATE" in stack.on(holder, journal)
    report_outage("haproxy stopped: outage", gap, aim=FAILOVER_SECONDS)


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        ("process-frozen", "hangs"),
        ("node-deaf", "cannot reach any"),
        pytest.param("packets-lost", "is losing packets", marks=only_in_drills),
    ],
)
def test_the_virtual_ip_leaves_a_node_that_cannot_serve(stack: Stack, fault: str, reason: str) -> None:
    """cluster-vip-watch.service gives up the virtual IP during the fault, and logs the reason.

    No other test runs that service with a real fault. Each case takes five seconds.
    """
    stack.settle()
    journal = f"journalctl -q -u cluster-vip-watch --since @{int(time.time())}"
    with injected_fault(stack, f"load-balancer/edge/{fault}", "lb1"):
        wait_for("lb1 to give the address up", lambda: VIP not in stack.on("lb1", "ip address"), 60, every=0.2)
        assert reason in stack.on("lb1", journal)
        wait_for("lb2 to hold the address", lambda: VIP in stack.on("lb2", "ip address"), 60, every=0.2)
    wait_for("the address to return", lambda: VIP in stack.on("lb1", "ip address"), 60, every=0.2)


def test_split_brain_is_reported_and_ends_with_the_fault(stack: Stack) -> None:
    stack.settle()
    with injected_fault(stack, "virtual-ips/edge/split-brain", "lb1"):
        wait_for("both nodes to hold the address", lambda: len(vip_holders(stack)) == 2, 60, every=0.3)
        status = cluster("status", stack.folder, "-o", "json")
        assert status.code == 1
        assert any("split brain" in problem for problem in status.json["problems"])
    wait_for("only one node to hold the address", lambda: len(vip_holders(stack)) == 1, 60, every=0.3)
    assert get(VIP)[0] == 200


def vip_holders(stack: Stack) -> list[str]:
    """Return the nodes that hold the address."""
    return list(stack.status()["virtual_ips"][VIP]["holders"])


def test_a_killed_web_server_fails_no_request(stack: Stack) -> None:
    load = kill_server(stack, VIP, "web2")
    assert load.good["web1"] > 50
    assert not load.bad


def test_reloads_fail_no_request(stack: Stack) -> None:
    load = reload(stack, VIP, "haproxy")
    assert load.good.total() > 200
    assert not load.bad


def test_a_killed_node_is_brought_back_by_up(stack: Stack) -> None:
    stack.lab.kill("lb1")
    status = cluster("status", stack.folder, "-o", "json")
    assert status.code == 1
    assert not status.json["nodes"]["lb1"]["reachable"]
    done = cluster("up", stack.folder, "--no-verify")
    assert done.code == 0, done
    stack.settle()
    assert stack.holder(VIP) == "lb1"
