"""The status of Spark, its ports, and what it refuses."""

import json
from datetime import UTC, datetime
from typing import Any

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.status import QueryResults
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.spark import status
from cluster_cli.services.spark.network import listeners
from cluster_cli.services.spark.variables import node_vars, shared_vars
from cluster_cli.topology.sources import node_sources
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/spark.yml").read_text()
TOPOLOGY = parse(TEXT)
ACTIVE = {"master": "active", "workers": {"n2": "alive", "n3": "alive"}, "cores": 4}
HEALTHY = {"n1": ACTIVE, "n2": {"master": "standby"}, "n3": {}, "n4": {"history": "up"}}


def problems(**replies: dict[str, Any] | None) -> list[str]:
    """Return the problems of a healthy cluster, but for these replies. None stands for a node that is silent."""
    outcomes = {
        node: {"spark": Outcome(255, "", "") if row is None else Outcome(0, json.dumps(row), "")}
        for node, row in (HEALTHY | replies).items()
    }
    row = status.describe(QueryResults(TOPOLOGY, (), outcomes, datetime.now(UTC)))
    document = {"spark": row, "nodes": {node: {"reachable": True} for node in TOPOLOGY.nodes}}
    return [problem.text for problem in status.problems(TOPOLOGY, document)]


@pytest.mark.parametrize(
    ("replies", "expected"),
    [
        ({}, []),
        ({"n1": {"master": "standby"}}, ["Spark has no active master"]),
        ({"n2": ACTIVE}, ["Spark has several active masters: n1, n2"]),
        ({"n2": {"master": None}}, ["n2: Spark's master does not answer"]),
        ({"n4": {"history": None}}, ["n4: Spark's history server does not answer"]),
        ({"n1": ACTIVE | {"workers": {"n2": "alive"}}}, ["n3: Spark's active master does not know this worker"]),
    ],
)
def test_problems_are_named(replies: dict[str, Any], expected: list[str]) -> None:
    assert problems(**replies) == expected


def test_a_silent_master_may_still_be_active() -> None:
    [text] = problems(n1=None)
    assert text.startswith("unknown whether Spark has an active master")


def test_no_port_is_open_to_everybody() -> None:
    sources = {(row.node, row.port): row.sources for row in listeners(TOPOLOGY)}
    assert sources["n1", 7077] == node_sources(TOPOLOGY, ("n1", "n2", "n3", "n4"))
    assert not {*node_sources(TOPOLOGY, ("n3",))} & {*sources["n1", 7480]}
    assert sources["n4", 4040] == ()


def test_a_drained_node_keeps_its_master_and_loses_its_worker() -> None:
    topology = parse(TEXT.replace("n[1:4]: {}", "n1: {}\n  n2: {drained: true}\n  n[3:4]: {}"))
    assert topology.spark
    variables = node_vars(topology, topology.spark, "n2")
    assert (variables["spark_servers"], list(variables["spark_worker_addresses"])) == (["master"], ["n3"])
    expected = {(row.node, row.port) for row in listeners(topology) if row.is_managed}
    assert expected & {("n2", 7480), ("n2", 7481), ("n3", 7481)} == {("n2", 7480), ("n3", 7481)}


def test_a_directory_as_source_has_apaches_file_name() -> None:
    source = f"  source: https://downloads.example.com/spark/\n  checksum: {'AB' * 64}\n  clients:"
    variables = shared_vars(parse(TEXT.replace("  clients:", source)), "topology.yml")
    assert variables["spark_archive"] == "https://downloads.example.com/spark/spark-4.3.0-bin-hadoop3.tgz"
    assert variables["spark_checksum"] == "ab" * 64


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("coordination: keeper", "coordination: kepper", "there is no coordination service `kepper`"),
        ("engine: zookeeper", "engine: etcd", "Spark needs ZooKeeper"),
        ("  clients:", "  source: https://downloads.example.com/a.tgz\n  clients:", "needs a checksum"),
        ("workers: [n2, n3]", "workers: [n2, n9]", "n9"),
    ],
)
def test_mistakes_are_refused(old: str, new: str, message: str) -> None:
    with pytest.raises(TopologyError, match=message):
        parse(TEXT.replace(old, new))
