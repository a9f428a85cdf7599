"""A full backup comes from a node that clients do not write to."""

from typing import NamedTuple

import pytest

from cluster_node.backup.backup import FULL
from cluster_node.backup.copies import select_source


class Source(NamedTuple):
    name: str


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        ({}, "db2"),  # an idle Galera group
        ({"db2": {"clients": 4}}, "db3"),
        ({"db2": {"clients": 4}, "db3": {"fit": False}}, "db1"),
        ({"db2": {"primary": True}}, "db1"),
    ],
)
def test_the_writer_is_spared(states, expected):
    names, idle = ("db1", "db2", "db3"), {"fit": True, "primary": False, "clients": 0}
    nodes = {Source(name): idle | states.get(name, {}) for name in names}
    database = {"name": "main", "engine": "mariadb", "nodes": [{"name": name} for name in names]}
    assert select_source(nodes, [], database, FULL) == (Source(expected), None)
