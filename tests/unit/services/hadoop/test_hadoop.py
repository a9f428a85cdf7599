"""The declarations of Hadoop, its status, and what it refuses."""

import json
from datetime import UTC, datetime
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.status import QueryResults
from cluster_cli.operations.upgrade.safety import unhealthy_reasons
from cluster_cli.render.load import parse
from cluster_cli.services.hadoop import members, network, precheck, properties, status, variables
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/hadoop.yml").read_text()
TOPOLOGY = parse(TEXT)
HDFS = {"safe_mode": False, "used_bytes": 0, "free_bytes": 9, "missing_blocks": 0, "blocks_lacking_copies": 0}
STANDBY = {"namenode": "standby", "journalnode": "up", "resourcemanager": "standby"}
ACTIVE = STANDBY | {
    "namenode": "active",
    "resourcemanager": "active",
    "hdfs": HDFS,
    "datanodes": {"w1": "up", "w2": "up", "w3": "decommissioned"},
    "nodemanagers": {"w2": "up"},
}


def document(**replies: dict[str, Any] | None) -> Any:
    """Return the status of a healthy cluster, but for these replies. None stands for a node that is down."""
    rows = {"m1": STANDBY, "m2": ACTIVE, "w1": {"journalnode": "up"}, "w2": {}, "w3": {}} | replies
    outcomes = {
        node: {"hadoop": Outcome(255, "", "") if row is None else Outcome(0, json.dumps(row), "")}
        for node, row in rows.items()
    }
    return {
        "hadoop": status.describe(QueryResults(TOPOLOGY, (), outcomes, datetime.now(UTC))),
        "nodes": {node: {"reachable": rows.get(node, {}) is not None} for node in TOPOLOGY.nodes},
    }


@pytest.mark.parametrize(
    ("replies", "expected"),
    [
        ({}, []),
        ({"m1": None}, []),  # the list of nodes reports it
        ({"w1": {"journalnode": "behind"}}, ["w1: the JournalNode is behind"]),
        ({"m2": ACTIVE | {"datanodes": {"w1": "up", "w3": "up"}}}, ["w2: the DataNode is down"]),
        ({"w2": {"datanode": None}}, ["w2: the DataNode is down"]),  # the NameNode has not noticed yet
        ({"w3": {"datanode": None}}, ["w3: the DataNode is down"]),
        ({"m2": ACTIVE | {"hdfs": HDFS | {"missing_blocks": 2}}}, ["HDFS has no copy of 2 blocks"]),
        ({"m2": ACTIVE | {"namenode": "standby"}}, ["Hadoop has no active NameNode"]),
        ({"m1": ACTIVE | {"resourcemanager": "standby"}}, ["Hadoop has more than one active NameNode"]),
    ],
)
def test_status_names_each_problem(replies: dict[str, Any], expected: list[str]) -> None:
    assert [problem.text for problem in status.problems(TOPOLOGY, document(**replies))] == expected


def test_an_active_server_that_cannot_be_asked_is_unknown_and_not_down() -> None:
    state = document(m2=None)
    assert all(problem.text.startswith("unknown whether") for problem in status.problems(TOPOLOGY, state))
    assert "DOWN" not in str(list(status.rows(state["hadoop"])))


def test_a_journalnode_that_is_behind_does_not_count_for_the_majority() -> None:
    group = members.groups(TOPOLOGY.hadoop)["journalnode"]
    assert group.healthy_nodes(document(w1={"journalnode": "behind"})) == {"m1", "m2"}


def test_a_restarted_datanode_is_awaited_even_if_it_is_drained():
    def reasons(state):
        found = document(w3={"datanode": state})
        found["nodes"]["w3"] |= {"units": {}, "drained": True}
        return list(unhealthy_reasons(TOPOLOGY, found, "w3"))

    assert (reasons("up"), reasons(None)) == ([], ["it does not serve DataNodes of hadoop yet"])


def test_only_the_named_nodes_reach_a_port() -> None:
    sources = {str(source) for listener in network.listeners(TOPOLOGY) for source in listener.sources}
    assert sources == {f"10.0.0.{number}/32" for number in (11, 12, 21, 22, 23, 31)}


@pytest.mark.parametrize(("replication", "expected"), [(2, ["w3"]), (3, [])])
def test_a_drained_datanode_is_decommissioned_if_enough_remain(replication: int, expected: list[str]) -> None:
    topology = parse(TEXT.replace("replication: 2", f"replication: {replication}"))
    assert variables.decommissioned(topology, topology.hadoop) == expected


def test_another_worker_changes_no_file_that_restarts_a_server() -> None:
    larger = parse(TEXT.replace("datanodes: [w1,", "datanodes: [login, w1,").replace("[w2, w3]", "[w1, w2, w3]"))
    before, after = (properties.server_files(it, it.hadoop, "m1") for it in (TOPOLOGY, larger))
    assert before == after


def test_the_users_settings_reach_the_right_file() -> None:
    files = properties.client_files(TOPOLOGY, TOPOLOGY.hadoop)
    assert (files["hdfs-site"]["dfs.blocksize"], files["core-site"]["fs.trash.interval"]) == ("256m", "1440")


def check(**answers: dict[str, list[str]]) -> None:
    nothing = {"foreign": [], "servers": [], "datanodes": []}
    precheck.check(TOPOLOGY, {node: nothing | answers.get(node, {}) for node in TOPOLOGY.nodes}, {})


@pytest.mark.parametrize(
    ("answers", "message"),
    [
        ({"w1": {"foreign": ["/srv/disk1/hdfs"]}}, "w1 has files that Hadoop would take over"),
        ({"m1": {"datanodes": ["w1", "w9"]}}, "w9 has left `hadoop.datanodes`"),
        ({"other": {"servers": ["namenode"]}}, "HDFS would stop without other"),
        ({node: {"servers": ["journalnode"]} for node in ("m1", "w2", "w3")}, "HDFS would stop without w2 and w3"),
    ],
)
def test_a_harmful_run_is_refused(answers: dict[str, Any], message: str) -> None:
    with pytest.raises(ClusterError, match=message):
        check(**answers)


def test_a_first_run_and_the_exchange_of_one_journalnode_are_allowed() -> None:
    check(other={"foreign": ["/etc/hadoop/conf/core-site.xml"]})
    check(**{node: {"servers": ["journalnode"]} for node in ("m1", "m2", "w2")})
