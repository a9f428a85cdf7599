"""Tests for which image the nodes of a lab get, and for which nodes get a higher CPU priority.

A node gets the higher priority if it is marked as able to hold a virtual IP.
"""

import pytest

from cluster_cli.providers.containers.workspace_lab import lab_nodes, suites_with_mariadb
from cluster_cli.render.load import load
from cluster_cli.topology.model import Topology
from tests.paths import ROOT

GROUP = {"nodes": ["a", "b", "c"]}
REPLICATION = {"nodes": ["d", "e"], "mode": "replication"}


@pytest.mark.parametrize(
    ("databases", "suites"),
    [
        ({}, set()),
        ({"main": GROUP}, {"trixie"}),
        ({"main": GROUP, "other": REPLICATION}, set()),
        ({"main": GROUP, "other": REPLICATION | {"engine": "mysql"}}, set()),
    ],
)
def test_the_image_has_mariadb_if_all_databases_are_galera_groups(databases, suites):
    topology = Topology(
        name="x",
        provider="podman",
        lab={"release": "trixie"},
        network={"subnet": "10.89.9.0/24"},
        nodes={name: {} for name in "abcde"},
        databases=databases,
    )
    assert suites_with_mariadb(topology) == suites


def test_only_nodes_that_can_hold_a_virtual_ip_are_marked():
    topology = load(ROOT / "inventories/lab/topology.yml")
    assert [node.name for node in lab_nodes(topology) if node.holds_virtual_ips] == ["lb1", "lb2"]
