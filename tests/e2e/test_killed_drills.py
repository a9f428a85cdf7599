"""A `cluster drill` that is killed leaves no fault and no rows behind. `make drill` runs this module."""

import random
from collections.abc import Iterator

import pytest

from cluster_cli.operations.drills import catalogue

from .conftest import Stack, running_lab
from .support.command import wait_for
from .support.data_tier import SEED, only_in_drills
from .support.drills import kill_drill, lose_control_machine

pytestmark = only_in_drills

KILLS = 20
ADDRESS = "10.89.201.100"
# A drill is killed after a random delay. The delay is counted either from the start of the drill, or from the
# moment when the drill announces its fault. These are the maximum delays in seconds. The second starting point is
# needed because, on a busy machine, a kill that is timed from the start would rarely happen during the fault.
MAX_KILL_DELAY = {"start": 4, "fault": 19}
TOPOLOGY = """
name: e2e-killed
provider: podman
network: {subnet: 10.89.201.0/24}
nodes: {a: {}, b: {}, c: {}}
load_balancers:
  edge:
    nodes: [a, b]
    virtual_ips: [{address: 10.89.201.100, prefer: a}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [b, c], port: 8080}}
web: {shop: {nodes: [b, c], port: 8080}}
databases:
  main: {nodes: [a, b, c], through: edge, ports: {write: 3316, read: 3317}}
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("killed"), TOPOLOGY, "--no-verify") as stack:
        yield stack


@pytest.mark.parametrize("number", range(KILLS))
def test_a_killed_drill_leaves_nothing_behind(shop: Stack, number: int) -> None:
    """Kill a random drill at a random time. The random seed SEED determines both."""
    rng = random.Random(f"{SEED} {number}")
    [event] = rng.choices(list(MAX_KILL_DELAY), list(MAX_KILL_DELAY.values()))
    chosen = catalogue.random_drills(catalogue.list_drills(shop.workspace.topology), KILLS, SEED)[number]
    kill_drill(shop, chosen.name, event, rng.uniform(0, MAX_KILL_DELAY[event]))


@pytest.mark.parametrize("fault", ["node-cut-off", "node-frozen", "configuration-broken", "network-slow"])
def test_a_node_ends_its_fault_without_the_control_machine(shop: Stack, fault: str) -> None:
    """A node ends its fault by itself after the control machine is lost.

    The test first waits for the virtual IP, which may still be returning to its preferred node after the previous
    test.
    """
    wait_for("the preferred node", lambda: shop.status()["virtual_ips"][ADDRESS]["holders"] == ["a"], 60, every=1)
    lose_control_machine(shop, f"load-balancer/edge/{fault}", "a")
