"""The ports and the status of OpenSearch."""

from pathlib import Path
from typing import Any, cast

import pytest

from cluster_cli.render.load import parse
from cluster_cli.services.opensearch import status
from cluster_cli.services.opensearch.service import listeners

TOPOLOGY = parse((Path(__file__).parents[3] / "golden/inventories/log-search.yml").read_text())
WELL = {"n1": "member", "n2": "member", "n3": "member"}


def test_only_members_reach_the_ports_without_a_login() -> None:
    sources = {row.port: [str(net) for net in row.sources] for row in listeners(TOPOLOGY) if row.node == "n1"}
    assert (sources[9201], sources[9300]) == ([], ["10.0.0.1/32", "10.0.0.2/32", "10.0.0.3/32"])


@pytest.mark.parametrize(
    ("change", "texts"),
    [
        ({}, []),
        ({"health": "red"}, ["a part of the log index is missing"]),
        ({"health": "yellow", "nodes": WELL | {"n2": None}}, ["lacks replicas", "n2: OpenSearch does not answer"]),
        ({"nodes": WELL | {"n3": "alone"}}, ["n3: OpenSearch has not joined"]),
        ({"manager": None}, ["the log index is down"]),
        ({"manager": None, "unknown": ["n1"]}, ["unknown whether the log index works"]),
    ],
)
def test_problems(change: dict[str, Any], texts: list[str]) -> None:
    row = {"nodes": WELL, "manager": "n1", "health": "green", "unknown": [], **change}
    for problem, text in zip(status.problems(TOPOLOGY, cast("Any", {"opensearch": row})), texts, strict=True):
        assert text in problem.text
