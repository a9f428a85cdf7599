"""Ranges and other notations for several nodes are expanded."""

from cluster_cli.topology.shorthand import read_expanded, with_defaults
from cluster_cli.topology.syntax import Position

TEXT = """\
x-anchors: {a: &a {site: rack1}}
node_defaults: {weight: 2}
nodes:
  db[1:3]: {<<: *a, address: 10.0.0.9, addresses: {storage: 10.1.0.255}, ssh: {host: "h:[2201:2203]"}}
  db2: {weight: 0}
databases:
  shop: {nodes: ["db[1:3]"], delayed: {"db[2:3]": 1h}}
system: {packages: ["a[1:3]"]}
"""


def test_ranges_defaults_and_anchors_are_expanded() -> None:
    tree, problems = read_expanded(TEXT)
    tree = with_defaults(tree)
    expanded = tree.plain
    assert problems == []
    assert "x-anchors" not in expanded
    assert {name: (node["address"], node["weight"], node["site"]) for name, node in expanded["nodes"].items()} == {
        "db1": ("10.0.0.9", 2, "rack1"),
        "db2": ("10.0.0.10", 0, "rack1"),
        "db3": ("10.0.0.11", 2, "rack1"),
    }
    assert expanded["nodes"]["db2"]["addresses"] == {"storage": "10.1.1.0"}
    assert expanded["nodes"]["db3"]["ssh"] == {"host": "h:2203"}
    assert expanded["databases"]["shop"] == {"nodes": ["db1", "db2", "db3"], "delayed": {"db2": "1h", "db3": "1h"}}
    assert expanded["system"] == {"packages": ["a[1:3]"]}  # not names of nodes


def test_positions_refer_to_the_original_file() -> None:
    tree = with_defaults(read_expanded(TEXT)[0])
    assert tree.position(("nodes", "db3", "address")) == Position(4, 21)
    assert tree.position(("nodes", "db3", "weight")) == Position(2, 17)
    assert tree.position(("databases", "shop", "nodes", 2)) == Position(7, 18)
