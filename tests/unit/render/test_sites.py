"""Validation reports the services that would stop if a site failed."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.render.sites import site_risks

TOPOLOGY = """
name: shop
provider: podman
network: {{subnet: 10.89.1.0/24}}
nodes: {{db1: {{site: {0}}}, db2: {{site: {1}}}, db3: {{site: {2}}}}}
databases:
  main: {{{3}}}
"""
GALERA = "nodes: [db1, db2, db3]"


@pytest.mark.parametrize(
    ("sites", "database", "expected"),
    [
        ("aab", GALERA, ["database main stops if site a fails: it needs 2 nodes, and has 1 elsewhere"]),
        ("abc", GALERA, []),
        ("aaa", GALERA, []),
        ("abc", "nodes: [db1, db2], arbiter: db3", []),
        ("aab", "nodes: [db1, db2, db3], mode: replication", []),
        (
            "aab",
            "nodes: [db1, db2], mode: replication",
            ["database main stops if site a fails: all its nodes are there"],
        ),
    ],
)
def test_a_database_needs_enough_nodes_outside_each_site(sites: str, database: str, expected: list[str]) -> None:
    assert [str(risk) for risk in site_risks(parse(TOPOLOGY.format(*sites, database)))] == expected
