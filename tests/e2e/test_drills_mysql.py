"""`cluster drill` with MySQL's group replication, nginx as the load balancer, and two log receivers.

No other test runs drills on these services. The module takes about 45 minutes, so only `make drill` runs it.
"""

from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill, run_forced_drill

pytestmark = only_in_drills

TOPOLOGY = """
name: e2e-drills-mysql
provider: podman
network: {subnet: 10.89.179.0/24}
nodes:
  lb1: {}
  lb2: {}
  log1: {}
  log2: {release: trixie}
  db1: {release: sid}
  db2: {release: sid}
  db3: {release: sid}
time: {servers: [lb1]}
load_balancers:
  edge:
    engine: nginx
    nodes: [log1, log2]
    virtual_ips: [{address: 10.89.179.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [lb1, lb2], port: 8080}}
  data:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.179.101}]
web: {shop: {nodes: [lb1, lb2], port: 8080}}
databases:
  main:
    engine: mysql
    mode: group_replication
    nodes: [db1, db2, db3]
    through: data
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
logs: {nodes: [log1, log2]}
"""
OUTAGE_FAULTS = (
    "database/main/port-blocked",
    "database/main/commits-hang",
    "database/main/certificate-expired",
    "database/main/two-nodes-killed",
    "database/main/all-nodes-killed",
    "load-balancer/edge/servers-cut-off",
    "logs/receivers/all-nodes-killed",
)


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("drills-mysql"), TOPOLOGY) as stack:
        yield stack


@pytest.mark.parametrize("target", ["database/main", "load-balancer/edge"])
def test_each_drill_meets_the_objectives(shop: Stack, target: str) -> None:
    assert_drills_passed(drill(shop, target))


def test_another_node_takes_over_from_one_with_corrupted_data(shop: Stack) -> None:
    assert_drills_passed(drill(shop, "database/main/data-corrupted", "--force"))


def test_the_fault_is_injected_on_the_chosen_replica(shop: Stack) -> None:
    replica = min(cluster("status", "-C", shop.folder, "-o", "json").json["databases"]["main"]["replicas"])
    done = drill(shop, "database/main/node-killed", "--node", replica)
    assert_drills_passed(done)
    assert done.json["drills"][0]["nodes"] == [replica]


@pytest.mark.parametrize("fault", ["process-killed", "process-frozen"])
def test_both_receivers_get_all_records(shop: Stack, fault: str) -> None:
    assert_drills_passed(drill(shop, f"logs/receivers/{fault}"))


@pytest.mark.parametrize("name", OUTAGE_FAULTS)
def test_a_fault_that_interrupts_clients_ends_and_loses_no_write(shop: Stack, name: str) -> None:
    run_forced_drill(shop, name)
