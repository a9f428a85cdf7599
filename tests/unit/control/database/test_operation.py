"""The decisions of database commands, given the replies of nodes and load balancers."""

from contextlib import nullcontext
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any, cast
from unittest.mock import MagicMock

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.haproxy import stick_table_server
from cluster_cli.base.outcome import Outcome
from cluster_cli.control import progress
from cluster_cli.control.database import failover, recover, switchover
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.operation import refuse_changed_risk
from cluster_cli.control.plan import Plan
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.render.load import parse
from cluster_cli.runs.runner import ConvergeResult
from cluster_cli.topology.databases import Database
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/databases.yml").read_text())
GROUP = "11111111-2222-3333-4444-555555555555"
TABLE = "# table: main-write, type: integer, size:1, used:1\n0x1: key=1 use=0 exp=0 server_id={} server_key=-\n"


def synced(waiting: int = 0) -> str:
    """Return the reply of a healthy node."""
    rows = {"local_state_comment": "Synced", "cluster_status": "Primary", "cluster_size": 3}
    rows |= {"local_recv_queue": waiting, "last_committed": 9}
    return "".join(f"wsrep_{name}\t{value}\n" for name, value in rows.items()) + "read_only\t0\n"


@dataclass
class FakeDatabase:
    """A database whose nodes and load balancers give canned replies. None means that a node is unreachable."""

    answers: dict[str, str | None]
    table: str = TABLE.format(1)
    stat: str = ""
    kind = "database"
    name: str = "main"
    database: Database = field(default_factory=lambda: TOPOLOGY.databases["main"])
    nodes: tuple[str, ...] = ("db1", "db2", "db3")
    workspace: Any = field(default_factory=lambda: SimpleNamespace(topology=TOPOLOGY))

    def run(self, node: str, _command: str, **_: Any) -> CommandResult:
        text = self.answers[node]
        return CommandResult(node, 0 if text is not None else 255, text or "", "")

    def on_all(self, nodes: list[str], work: Any) -> dict[str, Any]:
        return {node: work(node) for node in nodes}

    def send_to_balancers(self, *commands: str) -> dict[str, str]:
        return {"lb1": self.stat if "stat" in commands[0] else self.table}


def live(**fields: Any) -> LiveDatabase:
    return cast("LiveDatabase", FakeDatabase(**fields))


def stopped_at(seqno: int) -> str:
    """Return the reply of a stopped node."""
    return f'{{"running": false, "status": "", "group": "{GROUP}", "seqno": {seqno}}}'


def test_a_switchover_selects_the_node_with_the_shortest_queue() -> None:
    plan = switchover.make_plan(live(answers={"db1": synced(), "db2": synced(5), "db3": synced()}), None)
    assert (plan.node, plan.details) == ("db3", {"from": "db1"})
    assert plan.stake == ""
    assert plan.evidence[1] == "db2: Synced, at position 9, 5 queued"


@pytest.mark.parametrize(
    ("to", "what"),
    [
        ("db1", "already accepts writes"),
        ("db2", "cannot accept writes now"),
        ("db9", "is not a node of database main"),
    ],
)
def test_a_refused_switchover_has_a_reason(to: str, what: str) -> None:
    with pytest.raises(ClusterError, match=what):
        switchover.make_plan(live(answers={"db1": synced(), "db2": None, "db3": synced()}), to)


def test_a_group_starts_on_its_most_advanced_node() -> None:
    plan = recover.make_plan(live(answers={"db1": stopped_at(5), "db2": stopped_at(9), "db3": stopped_at(7)}), ())
    assert (plan.node, plan.stake) == ("db2", "")


def test_a_recovery_that_leaves_out_an_unreachable_node_needs_consent() -> None:
    answers = {"db1": stopped_at(5), "db2": None, "db3": stopped_at(7)}
    with pytest.raises(ClusterError, match="db2 did not answer") as caught:
        recover.make_plan(live(answers=answers), ())
    assert "db3 is at" in caught.value.why
    assert "--without db2" in caught.value.hint
    plan = recover.make_plan(live(answers=answers), ("db2",))
    assert plan.node == "db3"
    assert "lost for good" in plan.stake


def test_a_node_that_load_balancers_reach_cannot_be_left_out() -> None:
    stat = "# pxname,svname,status\nmain-write,db2,UP\n"
    answers = {"db1": stopped_at(5), "db2": None, "db3": stopped_at(7)}
    with pytest.raises(ClusterError, match="db2 is still running"):
        recover.make_plan(live(answers=answers, stat=stat), ("db2",))


def test_a_running_group_is_not_recovered() -> None:
    alive = f'{{"running": true, "status": "Primary", "group": "{GROUP}", "seqno": -1}}'
    with pytest.raises(ClusterError, match="the group is running"):
        recover.make_plan(live(answers={"db1": alive, "db2": None, "db3": None}), ("db2", "db3"))


def test_the_stick_table_names_the_node_for_writes() -> None:
    servers = ("db1", "db2", "db3")
    assert stick_table_server(Outcome(0, TABLE.format(2), ""), "main-write", servers) == "db2"
    assert stick_table_server(Outcome(0, TABLE.format(9), ""), "main-write", servers) is None
    assert stick_table_server(Outcome(0, "", ""), "main-write", servers) is None
    assert stick_table_server(Outcome(0, TABLE.format(2), ""), "other", servers) is None


@pytest.mark.parametrize(
    ("shown", "current", "yes", "refused"),
    [
        ("", "writes are lost", False, True),  # the user was not asked
        ("", "writes are lost", True, False),
        ("writes are lost", "writes are lost", False, False),
        ("writes are lost", "more writes are lost", True, True),
        ("writes are lost", "", False, False),
    ],
)
def test_only_a_confirmed_loss_is_accepted(shown: str, current: str, yes: bool, refused: bool) -> None:
    with pytest.raises(ClusterError, match="since the plan was shown") if refused else nullcontext():
        refuse_changed_risk(Plan("db3", "follow", stake=shown), Plan("db3", "copy", stake=current), yes=yes)


def test_galera_needs_no_failover_command() -> None:
    with pytest.raises(ClusterError, match="`cluster failover` does not work with mode galera") as caught:
        failover.make_plan(live(answers={}), None, False)
    assert caught.value.code == Exit.USAGE


def test_an_interrupted_role_ends_the_command_as_interrupted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(progress, "stages_for", lambda *_: [])
    monkeypatch.setattr(progress, "converge", lambda *_, **__: ConvergeResult(interrupted=True))
    with pytest.raises(KeyboardInterrupt):
        progress.role_applier(MagicMock(), "database")(["db1"], {})
