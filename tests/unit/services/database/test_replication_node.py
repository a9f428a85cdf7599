"""The state of a database with a primary and replicas is derived from the replies of its nodes."""

import json
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import describe_database_node
from cluster_cli.services.database import replication_status as state
from cluster_cli.services.database.replication_node import NodeState, describe_state, parse_state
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
UNREACHABLE = Outcome(255, "", "no route")


def output(**row: Any) -> Outcome:
    """Return the output of a node."""
    return Outcome(0, json.dumps(row) + "\nfenced\n", "")


def database_status(db1: Outcome, db2: Outcome, db3: Outcome) -> dict[str, Any]:
    nodes = {name: state.member(outcome) for name, outcome in zip(MAIN.nodes, (db1, db2, db3), strict=True)}
    return {"nodes": nodes} | state.describe(MAIN, nodes, None)


def test_a_primary_with_two_replicas_tolerates_one_failure() -> None:
    status = database_status(output(**PRIMARY), output(**REPLICA), output(**REPLICA))
    assert (status["primary"], status["writable"], status["may_fail"], status["acknowledging"]) == (
        "db1",
        True,
        1,
        2,
    )
    assert "one of 2 replicas" in status["guarantee"]
    assert status["replicas"]["db2"] == {
        "running": True, "lag_seconds": 0.0, "behind": 1, "position": "7-1-8", "received": "7-1-9",
        "acknowledges": True, "delay_seconds": 0, "why": "",
    }  # fmt: skip
    assert list(state.problems(MAIN, status)) == []


def test_writes_without_a_replica_are_reported_as_waiting() -> None:
    status = database_status(
        output(**PRIMARY | {"clients": 0}), UNREACHABLE, output(**REPLICA | {"io": "No", "error": "1236"})
    )
    assert not status["writable"]
    texts = dict(state.problems(MAIN, status))
    assert "writes wait" in texts[""]
    assert "1236" in texts["db3"]
    assert texts["db2"] == "does not answer, so its server may or may not be running"


def test_a_primary_that_does_not_wait_for_replicas_is_reported() -> None:
    status = database_status(output(**PRIMARY | {"master": False}), output(**REPLICA), output(**REPLICA))
    assert not status["writable"]
    assert "they are lost" in dict(state.problems(MAIN, status))[""]


def test_two_primaries_are_reported_with_their_positions() -> None:
    status = database_status(output(**PRIMARY), output(**PRIMARY | {"position": "7-2-10"}), output(**REPLICA))
    assert status["primary"] is None
    assert "db1 (at 7-1-9) and db2 (at 7-2-10) both accept writes" in dict(state.problems(MAIN, status))[""]


def test_an_invalid_reply_counts_as_no_reply() -> None:
    for outcome in (None, UNREACHABLE, Outcome(0, "", ""), Outcome(0, "[1]\n", ""), Outcome(0, "oops\n", "")):
        assert state.member(outcome)["state"] is None


def test_each_role_of_a_node_has_a_name() -> None:
    states = {
        "primary": NodeState(**PRIMARY),
        "replica": NodeState(**REPLICA),
        "cut off": NodeState(**REPLICA | {"io": "Connecting"}),
        "empty": NodeState(running=True, blank=True),
        "alone": NodeState(running=True, position="7-1-3"),
    }  # fmt: skip
    assert {role: state.role_of(node) for role, node in states.items()} == {role: role for role in states}


def test_the_summary_of_a_node_includes_received_transactions() -> None:
    assert (
        describe_state("db2", NodeState(**REPLICA))
        == "db2 follows db1, is at position 7-1-8, has received up to 7-1-9"
    )
    assert describe_state("db1", NodeState(**PRIMARY)) == "db1 accepts writes, is at position 7-1-9"
    assert describe_state("db3", None) == "db3 did not answer"


def test_unknown_fields_of_newer_programs_are_ignored() -> None:
    assert parse_state(json.dumps(REPLICA | {"novelty": 1})) == NodeState(**REPLICA)


DELAYED = Database(mode="replication", nodes=("db1", "db2", "db3"), delayed={"db3": "1h"})  # type: ignore[dict-item]


def test_a_replica_with_its_configured_delay_is_not_a_problem() -> None:
    delayed = REPLICA | {"position": "7-1-2", "lag": 3600.0, "delay": 3600}
    status = database_status(output(**PRIMARY), output(**REPLICA), output(**delayed))
    assert list(state.problems(DELAYED, status)) == []
    assert (status["may_fail"], status["replicas"]["db3"]["delay_seconds"]) == (1, 3600)
    assert describe_database_node({**status, "fenced": False}, "db3") == "db3 replica (delayed by 1h)"
    assert "delayed by 1h, is at position 7-1-2, has received up to 7-1-9" in describe_state(
        "db3", NodeState(**delayed)
    )


def test_a_wrong_delay_is_reported() -> None:
    status = database_status(output(**PRIMARY), output(**REPLICA | {"delay": 5400}), output(**REPLICA))
    texts = dict(state.problems(DELAYED, status))
    assert "has a delay of 90m, but should have no delay" in texts["db2"]
    assert "has no delay, but should have a delay of 1h" in texts["db3"]


def test_a_held_replica_is_reported_with_the_command_to_release_it() -> None:
    held = REPLICA | {"delay": 3600, "held": True, "sql": "No"}
    status = database_status(output(**PRIMARY), output(**REPLICA), output(**held))
    assert status["nodes"]["db3"]["state"] == "held"
    assert dict(state.problems(DELAYED, status)) == {
        "db3": "is on hold and applies no changes (cluster db release db3)"
    }


def test_a_replica_that_just_died_does_not_acknowledge() -> None:
    """Status does not count an unreachable replica, even though the primary still counts it for a few seconds."""
    status = database_status(output(**PRIMARY), output(**REPLICA), UNREACHABLE)
    assert status["may_fail"] == 0
    assert status["guarantee"].endswith("one replica; if that replica fails, writes wait")


def test_each_problem_suggests_the_right_command() -> None:
    broken = database_status(output(**PRIMARY), UNREACHABLE, output(**REPLICA))
    assert state.next_command("main", broken, "db2") == "cluster rejoin db2"
    lost = database_status(UNREACHABLE, output(**REPLICA), output(**REPLICA))
    assert {state.next_command("main", lost, node) for node in ("", "db1")} == {"cluster failover main"}
    split = database_status(output(**PRIMARY), output(**PRIMARY | {"clients": 0}), output(**REPLICA))
    assert state.next_command("main", split, "") == "cluster rejoin db2 --dry-run"


def test_a_primary_that_no_replica_reaches_is_not_writable():
    """The primary still counts its replicas."""
    orphan = output(**REPLICA | {"io": "Connecting"})
    status = database_status(output(**PRIMARY), orphan, orphan)
    assert (status["writable"], status["acknowledging"]) == (False, 0)
    assert "writes wait" in dict(state.problems(MAIN, status))[""]
    assert state.next_command("main", status, "") == "cluster failover main"
    assert database_status(output(**PRIMARY), orphan, UNREACHABLE)["writable"]
