"""The state of a database with a primary, from the answers of its nodes."""

import json
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import database_node
from cluster_cli.services.database import replication_status as state
from cluster_cli.services.database.replication_node import NodeState, read, shown
from cluster_cli.topology.databases import Database

MAIN = Database(mode="replication", nodes=("db1", "db2", "db3"))
PRIMARY = {
    "running": True,
    "read_only": False,
    "master": True,
    "clients": 2,
    "position": "7-1-9",
    "history": "7-1-9",
}
REPLICA = {
    "running": True, "follows": "db1", "io": "Yes", "sql": "Yes", "position": "7-1-8", "history": "7-1-8",
    "received": "7-1-9", "lag": 0.0, "acknowledges": True,
}  # fmt: skip
SILENT = Outcome(255, "", "no route")


def output(**row: Any) -> Outcome:
    """Return the output of a node."""
    return Outcome(0, json.dumps(row) + "\nfenced\n", "")


def described(db1: Outcome, db2: Outcome, db3: Outcome) -> dict[str, Any]:
    nodes = {name: state.member(outcome) for name, outcome in zip(MAIN.nodes, (db1, db2, db3), strict=True)}
    return {"nodes": nodes} | state.describe(MAIN, nodes, None)


def test_a_primary_with_two_replicas_tolerates_one_failure() -> None:
    found = described(output(**PRIMARY), output(**REPLICA), output(**REPLICA))
    assert (found["primary"], found["writable"], found["may_fail"], found["acknowledging"]) == ("db1", True, 1, 2)
    assert "one of 2 replicas" in found["guarantee"]
    assert found["replicas"]["db2"] == {
        "running": True, "lag_seconds": 0.0, "behind": 1, "position": "7-1-8", "received": "7-1-9",
        "acknowledges": True, "delay_seconds": 0, "why": "",
    }  # fmt: skip
    assert list(state.problems(MAIN, found)) == []


def test_writes_without_a_replica_are_reported_as_waiting() -> None:
    found = described(
        output(**PRIMARY | {"clients": 0}), SILENT, output(**REPLICA | {"io": "No", "error": "1236"})
    )
    assert not found["writable"]
    texts = dict(state.problems(MAIN, found))
    assert "writes wait" in texts[""]
    assert "1236" in texts["db3"]
    assert texts["db2"] == "does not answer, so its server may or may not be running"


def test_a_primary_that_does_not_wait_for_replicas_is_reported() -> None:
    found = described(output(**PRIMARY | {"master": False}), output(**REPLICA), output(**REPLICA))
    assert not found["writable"]
    assert "they are lost" in dict(state.problems(MAIN, found))[""]


def test_two_primaries_are_reported_with_their_positions() -> None:
    found = described(output(**PRIMARY), output(**PRIMARY | {"position": "7-2-10"}), output(**REPLICA))
    assert found["primary"] is None
    assert "db1 (at 7-1-9) and db2 (at 7-2-10) both take writes" in dict(state.problems(MAIN, found))[""]


def test_an_invalid_answer_counts_as_no_answer() -> None:
    for outcome in (None, SILENT, Outcome(0, "", ""), Outcome(0, "[1]\n", ""), Outcome(0, "oops\n", "")):
        assert state.member(outcome)["state"] is None


def test_each_role_of_a_node_has_a_name() -> None:
    words = {
        "primary": NodeState(**PRIMARY),
        "replica": NodeState(**REPLICA),
        "cut off": NodeState(**REPLICA | {"io": "Connecting"}),
        "empty": NodeState(running=True, blank=True),
        "alone": NodeState(running=True, position="7-1-3"),
    }  # fmt: skip
    assert {word: state.role_of(node) for word, node in words.items()} == {word: word for word in words}


def test_the_summary_of_a_node_includes_received_transactions() -> None:
    assert shown("db2", NodeState(**REPLICA)) == "db2 follows db1, is at 7-1-8, received up to 7-1-9"
    assert shown("db1", NodeState(**PRIMARY)) == "db1 takes writes, is at 7-1-9"
    assert shown("db3", None) == "db3 did not answer"


def test_unknown_fields_of_newer_programs_are_ignored() -> None:
    assert read(json.dumps(REPLICA | {"novelty": 1})) == NodeState(**REPLICA)


LATE = Database(mode="replication", nodes=("db1", "db2", "db3"), delayed={"db3": "1h"})  # type: ignore[dict-item]


def test_a_replica_with_its_configured_delay_is_no_problem() -> None:
    late = REPLICA | {"position": "7-1-2", "lag": 3600.0, "delay": 3600}
    found = described(output(**PRIMARY), output(**REPLICA), output(**late))
    assert list(state.problems(LATE, found)) == []
    assert (found["may_fail"], found["replicas"]["db3"]["delay_seconds"]) == (1, 3600)
    assert database_node({**found, "fenced": False}, "db3") == "db3 replica (delayed by 1h)"
    assert "delayed by 1h, is at 7-1-2, received up to 7-1-9" in shown("db3", NodeState(**late))


def test_a_wrong_delay_is_reported() -> None:
    found = described(output(**PRIMARY), output(**REPLICA | {"delay": 5400}), output(**REPLICA))
    texts = dict(state.problems(LATE, found))
    assert "has a delay of 90m, but should have no delay" in texts["db2"]
    assert "has no delay, but should have a delay of 1h" in texts["db3"]


def test_a_held_replica_is_reported_with_the_command_to_release_it() -> None:
    held = REPLICA | {"delay": 3600, "held": True, "sql": "No"}
    found = described(output(**PRIMARY), output(**REPLICA), output(**held))
    assert found["nodes"]["db3"]["state"] == "held"
    assert dict(state.problems(LATE, found)) == {
        "db3": "is on hold and applies no changes (cluster db release db3)"
    }


def test_a_replica_that_just_died_does_not_acknowledge() -> None:
    """The primary still counts a dead replica for a few seconds."""
    found = described(output(**PRIMARY), output(**REPLICA), SILENT)
    assert found["may_fail"] == 0
    assert found["guarantee"].endswith("one replica; if that replica fails, writes wait")


def test_problems_lead_to_the_right_command() -> None:
    broken = described(output(**PRIMARY), SILENT, output(**REPLICA))
    assert state.next_command("main", broken, "db2") == "cluster rejoin db2"
    lost = described(SILENT, output(**REPLICA), output(**REPLICA))
    assert {state.next_command("main", lost, node) for node in ("", "db1")} == {"cluster failover main"}
    two = described(output(**PRIMARY), output(**PRIMARY | {"clients": 0}), output(**REPLICA))
    assert state.next_command("main", two, "") == "cluster rejoin db2 --dry-run"
