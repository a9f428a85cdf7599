"""The state of a database, from the answers of its nodes."""

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import database_node
from cluster_cli.render.load import parse
from cluster_cli.services.database.status import described, problems, question
from cluster_cli.topology.model import Topology
from tests.paths import ROOT

GOOD = Outcome(
    0,
    "wsrep_local_state_comment\tSynced\nwsrep_cluster_status\tPrimary\nwsrep_cluster_size\t3\n"
    "wsrep_local_recv_queue\t0\nwsrep_last_committed\t42\nread_only\t0\n",
    "",
)
JOINING = Outcome(0, GOOD.stdout.replace("Synced", "Joiner"), "")
APART = Outcome(0, GOOD.stdout.replace("Primary", "non-Primary"), "")
SILENT = Outcome(1, "", "Can't connect")
ALL = {"db1": True, "db2": True, "db3": True}


@pytest.fixture(scope="module")
def topology() -> Topology:
    return parse((ROOT / "tests/golden/inventories/databases.yml").read_text())


def of_two(outcome: Outcome) -> Outcome:
    """Return the same state in a group of two members."""
    return Outcome(0, outcome.stdout.replace("size\t3", "size\t2"), "")


def test_three_nodes_tolerate_one_failure(topology: Topology) -> None:
    found = described(topology, "main", {"db1": GOOD, "db2": GOOD, "db3": GOOD}, "db2")
    assert (found["writable"], found["may_fail"], found["primary"]) == (True, 1, "db2")
    assert found["guarantee"] == "every acknowledged write is on 3 nodes; 1 node can fail"
    assert found["addresses"] == {"write": "192.0.2.100:3306", "read": "192.0.2.100:3307"}
    assert found["replicas"] == dict.fromkeys(("db1", "db3"), {"running": True, "behind": 0})
    assert found["quorum"] == {"votes": 3, "present": 3, "has": True}
    assert found["nodes"]["db1"]["position"] == "42"


@pytest.mark.parametrize("third", [JOINING, APART, SILENT])
def test_two_nodes_tolerate_no_failure(topology: Topology, third: Outcome) -> None:
    two = of_two(GOOD)
    found = described(topology, "main", {"db1": two, "db2": two, "db3": third}, "db1")
    assert (found["writable"], found["may_fail"]) == (True, 0)
    assert "if one more node fails, writes stop" in found["guarantee"]
    reported = list(problems(topology, {"main": found}, ALL))
    assert len(reported) == 1
    assert reported[0].text.startswith("db3: is not in the group")


@pytest.mark.parametrize("third", [of_two(GOOD), SILENT])
def test_a_node_that_forms_a_second_group_is_reported(topology: Topology, third: Outcome) -> None:
    alone = Outcome(0, GOOD.stdout.replace("size\t3", "size\t1"), "")
    found = described(topology, "main", {"db1": alone, "db2": of_two(GOOD), "db3": third}, "db1")
    assert "every acknowledged write" not in found["guarantee"]
    assert any("has split into groups" in each.text for each in problems(topology, {"main": found}, ALL))


def test_a_server_stopped_for_a_full_disk_is_reported(topology: Topology) -> None:
    two, away = of_two(GOOD), Outcome(0, "no_room\n", "Can't connect")
    found = described(topology, "main", {"db1": two, "db2": two, "db3": away}, "db1")
    (reported,) = problems(topology, {"main": found}, ALL)
    assert reported.text.startswith("db3: its disk is full")


def test_without_a_majority_no_node_accepts_writes(topology: Topology) -> None:
    found = described(topology, "main", {"db1": APART, "db2": APART}, "db1")
    assert not found["writable"]
    assert found["primary"] is None
    reported = list(problems(topology, {"main": found}, ALL | {"db3": False}))
    assert reported[0] == ("database main: no node takes writes", "cluster recover main")
    assert [each.text.split(":")[0] for each in reported[1:]] == ["db1", "db2"]


def test_a_fence_is_the_only_reported_problem(topology: Topology) -> None:
    fenced = Outcome(0, GOOD.stdout.replace("read_only\t0", "read_only\t1") + "fenced\n", "")
    found = described(topology, "main", dict.fromkeys(ALL, fenced), "db1")
    assert found["fenced"]
    assert not found["writable"]
    reported = list(problems(topology, {"main": found}, ALL))
    text = "database main is fenced: it takes no writes until `cluster db unfence main`"
    assert reported == [(text, "cluster db unfence main")]


@pytest.mark.parametrize(("fenced", "word"), [(False, "db1 Synced (takes writes)"), (True, "db1 Synced (fenced)")])
def test_a_fenced_database_has_no_writer(fenced: bool, word: str) -> None:
    row = {"fenced": fenced, "primary": "db1", "nodes": {"db1": {"state": "Synced"}}, "replicas": {}}
    assert database_node(row, "db1") == word


def test_nodes_are_asked_whether_they_are_fenced(topology: Topology) -> None:
    assert "99-fenced.cnf" in question(topology.databases["main"])


def test_a_node_that_just_died_has_no_vote(topology: Topology) -> None:
    """The group still counts a dead node for a few seconds."""
    found = described(topology, "main", {"db1": GOOD, "db2": GOOD, "db3": Outcome(255, "", "timed out")}, "db1")
    assert found["quorum"]["present"] == 2
    assert found["may_fail"] == 0
    assert found["guarantee"].endswith("if one more node fails, writes stop until it is back")


def test_the_hint_for_an_unreachable_database_is_up_instead_of_recover(topology: Topology) -> None:
    found = described(topology, "main", {}, None)
    (reported,) = problems(topology, {"main": found}, dict.fromkeys(ALL, False))
    assert reported == ("database main: no node takes writes", "cluster up")
