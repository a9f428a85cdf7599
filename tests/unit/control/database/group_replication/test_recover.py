"""Tests for the status of a MySQL group and for the database commands' decisions, given the nodes' replies."""

from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database import fence, recover, rejoin, switchover
from cluster_cli.control.database.group_replication import recover as group_recovery
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.render.load import parse
from cluster_cli.services.database.status import describe_database, problems
from cluster_cli.topology.databases import Database
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/mysql-group.yml").read_text())
GROUP, OTHER = "11111111-2222-3333-4444-555555555555", "99999999-2222-3333-4444-555555555555"
UUIDS = {name: f"{GROUP[:-1]}{number}" for number, name in enumerate(("db1", "db2", "db3"), 1)}
ALL = dict.fromkeys(UUIDS, True)


def reply_of(node: str, states: dict[str, str], gtids: str = f"{GROUP}:1-9", **overrides: Any) -> str:
    """Return a node's reply. `states` is the node's view of each member, as STATE or STATE/ROLE."""
    rows = [
        ("uuid", UUIDS[node]),
        ("read_only", overrides.get("read_only", 0)),
        ("offline", overrides.get("offline", 0)),
    ]
    for name, state in states.items():
        member_state, _, role = state.partition("/")
        rows.append(("member", f"{UUIDS[name]} {member_state} {role or 'SECONDARY'} 192.0.2.1"))
    rows += [
        ("has", gtids),
        ("has", ""),
        ("waiting", overrides.get("waiting", 0)),
        ("lag", overrides.get("lag", "0.0000")),
    ]
    return "".join(f"{name}\t{value}\n" for name, value in rows)


GOOD = {"db1": "ONLINE/PRIMARY", "db2": "ONLINE", "db3": "ONLINE"}


def offline(node: str, gtids: str = f"{GROUP}:1-9") -> str:
    """Return the reply of a node that is not in a group."""
    return reply_of(node, {node: "OFFLINE/-"}, gtids, read_only=1)


def healthy_group() -> dict[str, str]:
    """Return the replies of a healthy group of three nodes."""
    return {node: reply_of(node, GOOD, read_only=int(node != "db1")) for node in UUIDS}


def status_of(replies: dict[str, str]) -> dict[str, Any]:
    """Return the database's entry in the status document."""
    return describe_database(TOPOLOGY, "main", {node: Outcome(0, text, "") for node, text in replies.items()})


def test_a_group_of_three_nodes_tolerates_one_failure() -> None:
    status = status_of(healthy_group())
    assert (status["primary"], status["writable"], status["may_fail"]) == ("db1", True, 1)
    assert status["replicas"]["db2"] == {"running": True, "lag_seconds": 0.0, "behind": 0}
    assert status["guarantee"].endswith("1 node can fail")
    assert list(problems(TOPOLOGY, {"main": status}, ALL)) == []


def test_a_group_of_two_nodes_tolerates_no_failure() -> None:
    two = {"db1": "ONLINE/PRIMARY", "db2": "ONLINE"}
    status = status_of(
        {"db1": reply_of("db1", two), "db2": reply_of("db2", two, read_only=1), "db3": offline("db3")}
    )
    assert (status["writable"], status["may_fail"], status["quorum"]["present"]) == (True, 0, 2)
    assert list(problems(TOPOLOGY, {"main": status}, ALL)) == [
        ("db3: is not in the group (OFFLINE) in database main", "cluster rejoin db3")
    ]


def test_a_primary_without_a_majority_accepts_no_writes() -> None:
    cut = {"db1": "ONLINE/PRIMARY", "db2": "UNREACHABLE", "db3": "UNREACHABLE"}
    status = status_of({"db1": reply_of("db1", cut)})
    assert (status["primary"], status["writable"], status["quorum"]["has"]) == (None, False, False)
    assert status["guarantee"].startswith("unknown")  # the two silent nodes may have a majority of their own


def test_the_lag_of_a_replica_is_shown() -> None:
    answers = healthy_group() | {"db2": reply_of("db2", GOOD, f"{GROUP}:1-4", read_only=1, lag="3.5000")}
    assert status_of(answers)["replicas"]["db2"] == {"running": True, "lag_seconds": 3.5, "behind": 5}


@dataclass
class FakeDatabase:
    """A database with canned replies.

    Attributes:
        answers: The reply of each node, or None if the node is unreachable.
        stat: The statistics of the load balancers.
    """

    answers: dict[str, str | None]
    stat: str = ""
    kind = "database"
    name: str = "main"
    database: Database = field(default_factory=lambda: TOPOLOGY.databases["main"])
    nodes: tuple[str, ...] = tuple(UUIDS)
    workspace: Any = field(default_factory=lambda: SimpleNamespace(topology=TOPOLOGY))

    def run(self, node: str, _command: str, **_: Any) -> CommandResult:
        text = self.answers[node]
        return CommandResult(node, 0 if text is not None else 255, text or "", "")

    def on_all(self, nodes: list[str], work: Any) -> dict[str, Any]:
        return {node: work(node) for node in nodes}

    def send_to_balancers(self, *_: str) -> dict[str, str]:
        return {"lb1": self.stat}


def live(answers: dict[str, str | None], stat: str = "") -> LiveDatabase:
    return cast("LiveDatabase", FakeDatabase(answers, stat))


def test_a_switchover_selects_the_node_with_the_shortest_queue() -> None:
    plan = switchover.make_plan(live(healthy_group() | {"db2": reply_of("db2", GOOD, waiting=40)}), None)
    assert (plan.node, plan.details) == ("db3", {"from": "db1"})


@pytest.mark.parametrize(
    ("to", "why"), [("db1", "already"), ("db9", "is not a node"), ("db3", "cannot accept writes")]
)
def test_a_switchover_to_an_unsuitable_node_is_refused(to: str, why: str) -> None:
    with pytest.raises(ClusterError, match=why):
        switchover.make_plan(live(healthy_group() | {"db3": offline("db3")}), to)


def test_a_group_starts_on_a_node_with_all_transactions() -> None:
    lost = {
        "db1": offline("db1", f"{GROUP}:1-7"),
        "db2": offline("db2"),
        "db3": offline("db3", ""),
    }
    plan = recover.make_plan(live(lost), ())
    assert (plan.node, plan.stake) == ("db2", "")
    assert any("lacks 2 transactions" in line for line in plan.evidence)


def test_a_recovery_that_leaves_out_an_unreachable_node_needs_consent() -> None:
    lost = {"db1": offline("db1"), "db2": None, "db3": offline("db3")}
    with pytest.raises(ClusterError, match="db2 did not answer"):
        recover.make_plan(live(lost), ())
    assert "only db2 has" in recover.make_plan(live(lost), ("db2",)).stake


def test_a_node_that_load_balancers_reach_cannot_be_left_out() -> None:
    stat = "# pxname,svname,status\nmain-write,db2,UP\n"
    with pytest.raises(ClusterError, match="db2 is still running"):
        recover.make_plan(live({"db1": offline("db1"), "db2": None, "db3": offline("db3")}, stat), ("db2",))


def test_the_operator_chooses_between_diverged_nodes() -> None:
    lost = {
        "db1": offline("db1", f"{GROUP}:1-9, {OTHER}:1"),
        "db2": offline("db2", f"{GROUP}:1-10"),
        "db3": None,
    }
    with pytest.raises(ClusterError, match="no node has all writes"):
        recover.make_plan(live(lost), ("db3",))
    plan = recover.make_plan(live(lost), ("db3", "db1"))
    assert plan.node == "db2"
    assert f"1 transactions that only db1 has ({OTHER}:1)" in plan.stake


@pytest.mark.parametrize(
    "later",
    [offline("db3", f"{GROUP}:1-10"), reply_of("db3", {"db3": "ONLINE/PRIMARY"}), None],
    ids=["took a write", "still runs", "does not answer"],
)
def test_no_group_starts_if_a_node_has_changed_since_the_plan(
    later: str | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    nodes = FakeDatabase({node: offline(node) for node in UUIDS})
    plan, steps = recover.make_plan(cast("LiveDatabase", nodes), ()), []
    nodes.answers["db3"] = later
    for step in ("disable_auto_join", "stop_replication", "enable_auto_join", "bootstrap"):
        monkeypatch.setattr(group_recovery, step, lambda _, node, step=step: steps.append((step, node)))
    with pytest.raises(ClusterError, match="the group was not started"):
        recover.carry_out(cast("LiveDatabase", nodes), plan)
    assert [step for step, node in steps if node == "db1"] == [
        "disable_auto_join",
        "stop_replication",
        "enable_auto_join",
    ]


def test_a_running_group_is_not_recovered() -> None:
    with pytest.raises(ClusterError, match="the group is running"):
        recover.make_plan(live(healthy_group()), ())


def test_a_node_that_is_merely_behind_rejoins_without_a_copy() -> None:
    plan = rejoin.make_plan(live(healthy_group() | {"db3": offline("db3", f"{GROUP}:1-4")}), "db3", clone=False)
    assert (plan.stake, plan.details["copy"]) == ("", False)


def test_a_node_with_additional_transactions_gets_a_copy() -> None:
    plan = rejoin.make_plan(
        live(healthy_group() | {"db3": offline("db3", f"{GROUP}:1-4, {OTHER}:1-2")}), "db3", clone=False
    )
    assert plan.details == {"donor": "db2", "copy": True}
    assert f"2 transactions that the group lacks ({OTHER}:1-2)" in plan.stake


def test_a_fence_needs_all_nodes() -> None:
    assert fence.make_plan(live(healthy_group())).node == "db1"
    with pytest.raises(ClusterError, match="db3 cannot be reached"):
        fence.make_plan(live(healthy_group() | {"db3": None}))


def test_a_dead_member_has_no_vote() -> None:
    """A member that does not reply is not counted, although the group briefly still reports it as ONLINE."""
    status = status_of({node: text for node, text in healthy_group().items() if node != "db3"})
    assert (status["quorum"]["present"], status["may_fail"]) == (2, 0)


@pytest.mark.parametrize(("received", "is_cleared"), [("3-9", True), ("3-10", False)])
def test_a_relay_log_is_only_cleared_if_the_first_node_applied_it(received: str, is_cleared: bool) -> None:
    answers = {"db1": [[f"{OTHER}:1,"], [f"{GROUP}:1-9"]], "db2": [[f"{GROUP}:{received}"]]}
    queries: list[str] = []
    nodes: Any = SimpleNamespace(query=lambda node, sql, *_: queries.append(f"{node} {sql}") or answers[node])
    group_recovery.clear_relay_log(nodes, "db2", "db1")
    assert queries[-1].startswith("db2 RESET REPLICA") == is_cleared
