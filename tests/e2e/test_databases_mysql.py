"""Run tests from test_databases.py against a MySQL primary with replicas, in a separate lab.

`make drill` runs this module.
"""

from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.data_tier import MYSQL_REPLICATION, Database, only_in_drills
from .test_databases import (  # noqa: F401  these tests run here with the fixtures below
    ACCOUNTS,
    SMALL_SETTINGS,
    test_a_failover_killed_half_way_loses_nothing,
    test_a_fault_loses_nothing,
    test_a_fence_stops_writes_until_it_is_removed,
    test_a_full_disk_loses_nothing,
    test_a_node_whose_data_is_a_mount_point_gets_a_copy,
    test_a_setting_that_needs_a_restart_loses_nothing,
    test_a_switchover_killed_half_way_loses_nothing,
    test_a_switchover_loses_nothing,
    test_an_emptied_node_copies_a_gigabyte,
    test_certificates_and_passwords_change_while_clients_write,
    test_killing_the_node_under_lag_loses_nothing,
    test_killing_the_writers_node_loses_nothing,
    test_losing_all_nodes_at_once_loses_no_write,
    test_sysbench_continues_after_the_writer_is_killed,
    test_up_updates_the_other_nodes_while_the_first_is_unreachable,
)

pytestmark = only_in_drills  # `make test` covers the role only with a molecule scenario

VIP = "10.89.77.100"
TOPOLOGY = f"""
name: e2e-mysql
provider: podman
network: {{subnet: 10.89.77.0/24}}
nodes:
  lb1: {{}}
  lb2: {{}}
  myr1: {{release: sid}}
  myr2: {{release: sid}}
  myr3: {{release: sid}}
time: {{servers: [lb1, lb2]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{{address: {VIP}, prefer: lb1}}]
databases:
  stock:
    engine: mysql
    mode: replication
    nodes: [myr1, myr2, myr3]
    through: edge
    schemas: [shop]
    {ACCOUNTS}
    {SMALL_SETTINGS}
"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("mysql"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def database(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Database:
    return Database(lab, VIP, tmp_path_factory.mktemp("ledgers"), MYSQL_REPLICATION)
