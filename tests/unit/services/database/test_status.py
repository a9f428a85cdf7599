"""The state of a Galera database is derived from the replies of its nodes."""

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import describe_database_node
from cluster_cli.render.load import parse
from cluster_cli.services.database.status import describe_database, problems, state_command
from cluster_cli.topology.model import Topology
from tests.paths import ROOT

SYNCED = Outcome(
    0,
    "wsrep_local_state_comment\tSynced\nwsrep_cluster_status\tPrimary\nwsrep_cluster_size\t3\n"
    "wsrep_local_recv_queue\t0\nwsrep_last_committed\t42\nread_only\t0\n",
    "",
)
JOINING = Outcome(0, SYNCED.stdout.replace("Synced", "Joiner"), "")
NON_PRIMARY = Outcome(0, SYNCED.stdout.replace("Primary", "non-Primary"), "")
DOWN = Outcome(1, "", "Can't connect")
REACHABLE = {"db1": True, "db2": True, "db3": True}


@pytest.fixture(scope="module")
def topology() -> Topology:
    return parse((ROOT / "tests/golden/inventories/databases.yml").read_text())


def in_group_of_two(outcome: Outcome) -> Outcome:
    """Return the same state in a group of two members."""
    return Outcome(0, outcome.stdout.replace("size\t3", "size\t2"), "")


def test_three_nodes_tolerate_one_failure(topology: Topology) -> None:
    status = describe_database(topology, "main", {"db1": SYNCED, "db2": SYNCED, "db3": SYNCED}, "db2")
    assert (status["writable"], status["may_fail"], status["primary"]) == (True, 1, "db2")
    assert status["guarantee"] == "every acknowledged write is on 3 nodes; 1 node can fail"
    assert status["addresses"] == {"write": "192.0.2.100:3306", "read": "192.0.2.100:3307"}
    assert status["replicas"] == dict.fromkeys(("db1", "db3"), {"running": True, "behind": 0})
    assert status["quorum"] == {"votes": 3, "present": 3, "has": True}
    assert status["nodes"]["db1"]["position"] == "42"


@pytest.mark.parametrize("third", [JOINING, NON_PRIMARY, DOWN])
def test_two_nodes_tolerate_no_failure(topology: Topology, third: Outcome) -> None:
    two = in_group_of_two(SYNCED)
    status = describe_database(topology, "main", {"db1": two, "db2": two, "db3": third}, "db1")
    assert (status["writable"], status["may_fail"]) == (True, 0)
    assert "if one more node fails, writes will stop" in status["guarantee"]
    reported = list(problems(topology, {"main": status}, REACHABLE))
    assert len(reported) == 1
    assert reported[0].text.startswith("db3: is not in the group")


@pytest.mark.parametrize("third", [in_group_of_two(SYNCED), DOWN])
def test_a_node_that_forms_a_second_group_is_reported(topology: Topology, third: Outcome) -> None:
    alone = Outcome(0, SYNCED.stdout.replace("size\t3", "size\t1"), "")
    status = describe_database(
        topology, "main", {"db1": alone, "db2": in_group_of_two(SYNCED), "db3": third}, "db1"
    )
    assert "every acknowledged write" not in status["guarantee"]
    assert any(
        "has split into groups" in problem.text for problem in problems(topology, {"main": status}, REACHABLE)
    )


def test_a_server_stopped_for_a_full_disk_is_reported(topology: Topology) -> None:
    two, disk_full = in_group_of_two(SYNCED), Outcome(0, "no_room\n", "Can't connect")
    status = describe_database(topology, "main", {"db1": two, "db2": two, "db3": disk_full}, "db1")
    (reported,) = problems(topology, {"main": status}, REACHABLE)
    assert reported.text.startswith("db3: its disk is full")


FULL = Outcome(0, "", "ERROR 1040 (HY000): Too many connections\n")


def test_a_server_without_a_free_connection_is_not_called_down(topology: Topology) -> None:
    status = describe_database(topology, "main", {"db1": SYNCED, "db2": SYNCED, "db3": FULL}, "db1")
    (reported,) = problems(topology, {"main": status}, REACHABLE)
    assert "db3: its server for database main has no free connection" in reported.text
    assert "max_connections" in reported.command
    assert describe_database_node(status, "db3") == "db3 unknown"


@pytest.mark.parametrize("others", [(FULL, FULL), (FULL, DOWN)])
def test_no_recovery_is_advised_for_full_servers(topology: Topology, others) -> None:
    status = describe_database(topology, "main", {"db1": FULL, "db2": others[0], "db3": others[1]})
    reported = list(problems(topology, {"main": status}, REACHABLE))
    assert "unknown whether it accepts writes" in reported[0].text
    assert not any("recover" in problem.command for problem in reported)


def test_without_a_majority_no_node_accepts_writes(topology: Topology) -> None:
    status = describe_database(topology, "main", {"db1": NON_PRIMARY, "db2": NON_PRIMARY}, "db1")
    assert not status["writable"]
    assert status["primary"] is None
    reported = list(problems(topology, {"main": status}, REACHABLE | {"db3": False}))
    assert reported[0] == ("database main: no node accepts writes", "cluster recover main")
    assert [problem.text.split(":")[0] for problem in reported[1:]] == ["db1", "db2"]


def test_a_fence_is_the_only_reported_problem(topology: Topology) -> None:
    fenced = Outcome(0, SYNCED.stdout.replace("read_only\t0", "read_only\t1") + "fenced\n", "")
    status = describe_database(topology, "main", dict.fromkeys(REACHABLE, fenced), "db1")
    assert status["fenced"]
    assert not status["writable"]
    reported = list(problems(topology, {"main": status}, REACHABLE))
    text = "database main is fenced and accepts no writes; run `cluster db unfence main`"
    assert reported == [(text, "cluster db unfence main")]


@pytest.mark.parametrize(
    ("fenced", "word"), [(False, "db1 Synced (accepts writes)"), (True, "db1 Synced (fenced)")]
)
def test_a_fenced_database_has_no_writer(fenced: bool, word: str) -> None:
    row = {"fenced": fenced, "primary": "db1", "nodes": {"db1": {"state": "Synced"}}, "replicas": {}}
    assert describe_database_node(row, "db1") == word


def test_nodes_are_asked_whether_they_are_fenced(topology: Topology) -> None:
    assert "99-fenced.cnf" in state_command(topology.databases["main"])


def test_a_node_that_just_died_has_no_vote(topology: Topology) -> None:
    """Status does not count an unreachable node's vote, even though Galera still counts it for a few seconds."""
    status = describe_database(
        topology, "main", {"db1": SYNCED, "db2": SYNCED, "db3": Outcome(255, "", "timed out")}, "db1"
    )
    assert status["quorum"]["present"] == 2
    assert status["may_fail"] == 0
    assert status["guarantee"].endswith("if one more node fails, writes will stop until it is back")


def test_the_hint_for_a_database_that_is_down_with_its_nodes_is_up_instead_of_recover(topology: Topology) -> None:
    status = describe_database(topology, "main", {}, None, seen_up=[])
    (reported,) = problems(topology, {"main": status}, dict.fromkeys(REACHABLE, False))
    assert reported == ("database main: no node accepts writes", "cluster up")
