"""What the one line `backup` covers of Hadoop, Kubernetes and Spark."""

import pytest

from cluster_cli.render.load import parse
from tests.conformance.edits import Edit
from tests.paths import ROOT

SHARE = {"nodes": ["n1", "n2", "n3"], "mount": {"path": "/srv/data", "nodes": ["n3", "n4"]}}


@pytest.mark.parametrize(
    ("example", "change", "expected"),
    [
        ("hadoop", {}, {"hadoop", "hdfs"}),
        ("hadoop", {"hadoop.backup_exclude": ["/"]}, {"hadoop"}),
        ("hadoop", {"hadoop.backup": False}, set()),
        ("kubernetes", {}, {"kubernetes"}),
        ("spark", {}, {"spark"}),
        ("spark", {"spark.backup": False}, set()),
        ("spark", {"shares.data": SHARE, "spark.history.directory": "/srv/data/events"}, {"data"}),
    ],
)
def test_stores_are_backed_up_unless_the_topology_says_otherwise(example, change, expected):
    text = (ROOT / f"tests/conformance/examples/{example}.yml").read_text()
    edit = Edit(set={"nodes.vault": {}, "backup": {"nodes": ["vault"]}, **change}, remove=["monitoring"])
    assert parse(edit.applied_to(text)).backup.files.keys() - {"keeper"} == expected
