"""`cluster drill` with MySQL's group replication, nginx as the load balancer, and two log receivers.

No other test runs the command with these. It takes about 45 minutes, so only `make drill` runs it.
"""

from collections.abc import Iterator

import pytest

from .conftest import Stack, running
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.drills import drill, end_and_lose_nothing, meet_the_objectives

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
FORCED = (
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
    with running(tmp_path_factory.mktemp("drills-mysql"), TOPOLOGY) as found:
        yield found


@pytest.mark.parametrize("target", ["database/main", "load-balancer/edge"])
def test_each_drill_meets_the_objectives(shop: Stack, target: str) -> None:
    meet_the_objectives(drill(shop, target))


def test_another_node_takes_over_from_one_with_corrupted_data(shop: Stack) -> None:
    meet_the_objectives(drill(shop, "database/main/data-corrupted", "--force"))


def test_the_chosen_replica_gets_the_fault(shop: Stack) -> None:
    replica = min(cluster("status", "-C", shop.folder, "-o", "json").json["databases"]["main"]["replicas"])
    done = drill(shop, "database/main/node-killed", "--node", replica)
    meet_the_objectives(done)
    assert done.json["drills"][0]["nodes"] == [replica]


@pytest.mark.parametrize("fault", ["node-killed", "process-killed", "process-frozen"])
def test_both_receivers_get_all_records(shop: Stack, fault: str) -> None:
    meet_the_objectives(drill(shop, f"logs/receivers/{fault}"))


@pytest.mark.parametrize("name", FORCED)
def test_a_fault_that_interrupts_clients_ends_and_loses_no_write(shop: Stack, name: str) -> None:
    end_and_lose_nothing(shop, name)
