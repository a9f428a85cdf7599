"""Decisions of switchover, failover, rejoin and unfence for a database with a primary."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control import operation
from cluster_cli.control.commands import Operation
from cluster_cli.control.database import failover, hold, rejoin, release, switchover, unfence
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.replication.failover import latest_position
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.render.load import parse
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.replication_node import DIVERGED
from cluster_cli.topology.databases import Database
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/replication.yml").read_text())
TOPOLOGY_FILE = Path("/srv/shop/topology.yml")
DOWN = None  # an unreachable node
STOPPED: dict[str, Any] = {"running": False, "why": "no server"}
BLANK: dict[str, Any] = {"running": True, "blank": True}


def primary(sequence: int = 9, **overrides: Any) -> dict[str, Any]:
    position = f"7-1-{sequence}"
    row = {
        "running": True,
        "read_only": False,
        "master": True,
        "clients": 2,
        "position": position,
        "history": position,
    }
    return row | overrides


def replica(sequence: int = 9, received: int = 0, **overrides: Any) -> dict[str, Any]:
    position = f"7-1-{sequence}"
    row = {
        "running": True,
        "follows": "db1",
        "io": "Yes",
        "sql": "Yes",
        "position": position,
        "history": position,
        "lag": 0,
    }
    return row | {"received": f"7-1-{received or sequence}"} | overrides


def orphan(sequence: int = 9, **overrides: Any) -> dict[str, Any]:
    """Return the reply of a replica that has lost the connection to its primary."""
    return replica(sequence, **{"io": "Connecting"} | overrides)


@dataclass
class FakeDatabase:
    """A database with canned replies.

    Attributes:
        answers: The reply of each node.
        did: The steps that the nodes have run.
        note: The record of an unfinished restore.
    """

    answers: dict[str, dict[str, Any] | None]
    stat: str = ""
    kind = "database"
    name: str = "main"
    database: Database = field(default_factory=lambda: TOPOLOGY.databases["main"])
    nodes: tuple[str, ...] = ("db1", "db2", "db3")
    did: list[str] = field(default_factory=list)
    note: str = ""
    workspace: Any = field(
        default_factory=lambda: SimpleNamespace(topology=TOPOLOGY, paths=SimpleNamespace(topology=TOPOLOGY_FILE))
    )

    def run(self, node: str, command: str, **_: Any) -> CommandResult:
        reply = self.answers[node]
        if reply is None:
            return CommandResult(node, 255, "", "no route")
        if command == notes.READ_COMMAND:
            return CommandResult(node, 0, self.note, "")
        step = command.split("replication ")[1]
        if step != "look":
            self.did.append(f"{node}: {step}")
        if step == "stop_receiving":
            reply = {"received": reply.get("received", ""), "position": reply["position"]}
        return CommandResult(node, 0, json.dumps(reply) + "\n", "")

    def on_all(self, nodes: list[str], work: Any) -> dict[str, Any]:
        return {node: work(node) for node in nodes}

    def report(self, _node: str, _text: str) -> None:
        """Ignore progress."""

    def balancers(self) -> tuple[str, ...]:
        return ()

    def send_to_balancers(self, *_: str) -> dict[str, str]:
        return {"lb1": self.stat} if self.stat else {}


def live(db1: Any, db2: Any, db3: Any, **overrides: Any) -> LiveDatabase:
    return cast("LiveDatabase", FakeDatabase({"db1": db1, "db2": db2, "db3": db3}, **overrides))


def refusal(function: Any, *args: Any) -> str:
    """Return the error of a refused command."""
    with pytest.raises(ClusterError) as caught:
        function(*args)
    return str(caught.value)


def test_a_switchover_selects_the_most_advanced_replica() -> None:
    plan = switchover.make_plan(live(primary(9), replica(7), replica(8)), None)
    assert (plan.node, plan.stake, plan.details["from"]) == ("db3", "", "db1")
    assert switchover.make_plan(live(primary(9), replica(7), replica(8)), "db2").node == "db2"


def lagging_database(monkeypatch, backlogs):
    """Return a database whose replica db2 has the next of these backlogs every six seconds."""
    database, clock = live(primary(9000), replica(9000 - backlogs[0]), replica()), SimpleNamespace(now=0)

    def sleep(_):
        clock.now += 6
        database.answers["db2"] = replica(9000 - backlogs[clock.now // 6])

    monkeypatch.setattr(switchover, "time", SimpleNamespace(monotonic=lambda: clock.now, sleep=sleep))
    return database


def test_a_switchover_waits_as_long_as_the_backlog_shrinks(monkeypatch):
    database = lagging_database(monkeypatch, [8000, 7900, 7950, 7000, 3000, 3100, 900, 20])
    switchover.wait_until_caught_up(database, "db1", "db2")
    assert database.answers["db2"]["position"] == "7-1-8980"


@pytest.mark.parametrize("backlogs", [(800, 800, 800), (600, 700, 800), (5000, 700, 900, 800)])
def test_a_switchover_changes_nothing_if_the_backlog_stays(monkeypatch, backlogs):
    database = lagging_database(monkeypatch, backlogs)
    text = refusal(switchover.carry_out, database, switchover.make_plan(database, "db2"))
    assert "still has 800 transactions to apply" in text
    assert database.did == []


def test_a_switchover_to_an_unsuitable_node_is_refused() -> None:
    broken = replica(io="No", error="broken")
    assert "db2 cannot accept writes" in refusal(switchover.make_plan, live(primary(), broken, replica()), "db2")
    assert "already" in refusal(switchover.make_plan, live(primary(), replica(), replica()), "db1")
    assert "not a node of database" in refusal(switchover.make_plan, live(primary(), replica(), replica()), "db9")


def test_a_switchover_needs_exactly_one_primary() -> None:
    assert "cluster failover" in refusal(switchover.make_plan, live(DOWN, orphan(), orphan()), None)
    assert "cluster rejoin NODE" in refusal(switchover.make_plan, live(primary(), primary(8), replica()), None)


def test_a_failover_promotes_the_replica_that_received_most() -> None:
    plan = failover.make_plan(live(DOWN, orphan(9, received=12), orphan(10, received=11)), None, False)
    assert (plan.node, plan.details["from"]) == ("db2", "db1")
    assert "7-1-12" in plan.will
    assert "cluster rejoin db1" in plan.stake


def test_a_tie_is_won_by_the_replica_with_the_fewest_unapplied_transactions() -> None:
    assert (
        failover.make_plan(live(DOWN, orphan(5, received=12), orphan(10, received=12)), None, False).node == "db3"
    )


def test_a_failover_needs_consent_if_a_replica_is_unavailable() -> None:
    for unavailable in (DOWN, STOPPED, BLANK):
        assert "db3 might have" in refusal(failover.make_plan, live(DOWN, orphan(), unavailable), None, False)
        plan = failover.make_plan(live(DOWN, orphan(), unavailable), None, True)
        assert plan.node == "db2"
        assert "writes that only db3 received will be lost" in plan.stake


def test_a_failover_to_an_unsuitable_node_is_refused() -> None:
    database = live(DOWN, orphan(), orphan())
    assert "db9 is not a node of database main" in refusal(failover.make_plan, database, "db9", False)
    assert "db1 is the lost primary" in refusal(failover.make_plan, database, "db1", False)


def test_a_database_whose_nodes_do_not_answer_is_not_called_down() -> None:
    """The fault may be on the control machine, so no command suggests a failover."""
    silent = live(DOWN, DOWN, DOWN)
    for text in (
        refusal(failover.make_plan, silent, None, False),
        refusal(rejoin.make_plan, silent, "db2", False),
        refusal(switchover.make_plan, silent, None),
    ):
        assert "none of db1, db2, db3 answered" in text
        assert "failover" not in text


def test_a_failover_of_a_healthy_primary_is_refused() -> None:
    assert "cluster switchover" in refusal(failover.make_plan, live(primary(), replica(), replica()), None, True)


def test_a_failover_of_a_primary_without_replicas_is_possible() -> None:
    plan = failover.make_plan(live(primary(clients=0, stalled=3), orphan(), orphan()), None, False)
    assert plan.details["from"] == "db1"


def test_a_failover_of_a_primary_that_only_the_control_machine_reaches_is_possible() -> None:
    """Such a primary still counts its replicas, and has no waiting writes."""
    assert failover.make_plan(live(primary(), orphan(), orphan()), None, False).details["from"] == "db1"
    assert "cluster switchover" in refusal(failover.make_plan, live(primary(), orphan(), replica()), None, True)
    assert "the primary is available" in refusal(failover.make_plan, live(primary(), orphan(), DOWN), None, True)


def test_a_failover_of_a_primary_with_stuck_writes_is_possible() -> None:
    stuck = live(primary(stalled=3, stalled_seconds=5), replica(), replica())
    assert failover.make_plan(stuck, None, False).details["from"] == "db1"
    busy = live(primary(stalled=3, stalled_seconds=1), replica(), replica())
    assert "cluster switchover" in refusal(failover.make_plan, busy, None, True)


def test_an_interrupted_failover_is_not_repeated() -> None:
    promoted = primary(12, clients=0)
    assert "cluster up" in refusal(failover.make_plan, live(DOWN, promoted, orphan()), None, False)


def test_a_former_primary_that_lacks_later_writes_is_not_promoted() -> None:
    """The node with the latest writes is promoted, although a former primary has a higher GTID sequence number.

    The former primary's number can be higher because MariaDB reuses the sequence numbers of lost transactions.
    """
    former = {"running": True, "position": "7-1-12", "history": "7-1-12"}
    later = orphan(follows="db2") | {"position": "7-2-11", "history": "7-1-10,7-2-11", "received": "7-2-11"}
    database = live(former, DOWN, later)
    plan = failover.make_plan(database, None, False)
    assert (plan.node, plan.details["from"]) == ("db3", "db2")
    failover.carry_out(database, plan)
    assert "db3: promote 7-2-11" in cast("FakeDatabase", database).did
    assert "lacks writes that others received" in refusal(failover.make_plan, database, "db1", True)


def test_a_node_without_a_source_is_promoted_if_it_has_all_writes() -> None:
    """A repeated failover promotes the same node again.

    The first failover was interrupted after it had promoted db2, and db2 has restarted since then.
    """
    promoted = {"running": True, "position": "7-2-13", "history": "7-1-12,7-2-13"}
    assert steps_of_failover(live(DOWN, promoted, orphan(12)))[0] == "db2: promote 7-2-13"


def test_a_failover_warns_if_others_reach_the_old_primary() -> None:
    stat = "# pxname,svname,status\nmain-write,db1,UP\nmain-write,db2,DOWN\n"
    plan = failover.make_plan(live(DOWN, orphan(), replica(), stat=stat), None, False)
    assert "lb1, db3 still reach it" in plan.stake


def test_a_node_that_is_merely_behind_rejoins_without_a_copy() -> None:
    database = live(replica(7, follows=""), primary(9), replica(follows="db2"))
    plan = rejoin.make_plan(database, "db1", False)
    assert (plan.details["copy"], plan.stake) == (False, "")
    rejoin.carry_out(database, plan)
    assert cast("FakeDatabase", database).did == ["db1: follow db2"]


def test_changes_that_a_copy_replaces_are_shown() -> None:
    own = {"follows": "", "position": "7-1-8", "history": "7-2-6,7-1-8"}
    current_primary = primary(position="7-2-9", history="7-1-5,7-2-9")
    plan = rejoin.make_plan(live(replica(**own), current_primary, replica(follows="db2")), "db1", False)
    assert (plan.details["copy"], plan.details["donor"]) == (True, "db3")
    assert "7-1-7 to 7-1-8" in plan.stake
    assert "moved aside" in plan.stake


def test_a_node_rejected_by_its_source_gets_a_copy() -> None:
    cut = replica(7, follows="db2", io="No", errno=DIVERGED, error="slave has diverged")
    assert (
        "slave has diverged" in rejoin.make_plan(live(cut, primary(), replica(follows="db2")), "db1", False).stake
    )


@pytest.mark.parametrize("dry", [True, False])
def test_a_stopped_server_starts_only_under_the_lock(monkeypatch: pytest.MonkeyPatch, dry: bool) -> None:
    """Only a real run starts the stopped server, and only while it holds the lock.

    A dry run starts no server, because starting a former MySQL primary commits its unacknowledged writes.
    """
    database = live(STOPPED, primary(), replica(follows="db2"))
    executed, answers = cast("FakeDatabase", database).did, cast("FakeDatabase", database).answers

    @contextmanager
    def locked(held: LiveDatabase, *_: object) -> Iterator[LiveDatabase]:
        assert executed == []
        yield held
        answers["db1"] = replica(7, follows="")

    monkeypatch.setattr(operation, "locked_run", locked)
    request = operation.Request("rejoin", {"node": "db1", "clone": False}, dry=dry)
    plan = operation.prepare_plan(database, cast("Operation[LiveDatabase]", rejoin), request)
    assert executed == ([] if dry else ["db1: start"])
    assert plan.will.startswith("start the server of db1" if dry else "let db1 follow db2")
    assert plan.stake == ""


def test_an_empty_node_gets_a_copy_without_confirmation() -> None:
    plan = rejoin.make_plan(live(primary(), BLANK, replica(io="No")), "db2", False)
    assert (plan.details["copy"], plan.details["donor"], plan.stake) == (True, "db1", "")


def test_a_rejoin_needs_exactly_one_primary() -> None:
    assert "no node accepts writes" in refusal(rejoin.make_plan, live(DOWN, orphan(), orphan()), "db2", False)
    assert "is the primary" in refusal(rejoin.make_plan, live(primary(), replica(), replica()), "db1", False)
    assert "already" in refusal(rejoin.make_plan, live(primary(), replica(), replica()), "db2", False)


def test_one_of_two_writers_can_rejoin() -> None:
    database = live(primary(9), primary(8), replica(9))
    assert rejoin.make_plan(database, "db2", False).details["primary"] == "db1"


def test_one_of_two_fenced_writers_can_rejoin() -> None:
    fenced = {"read_only": True, "fenced": True}
    other = {"position": "7-2-9", "history": "7-1-8,7-2-9"}
    database = live(primary(9, **fenced), primary(**fenced, **other), replica(9, fenced=True))
    assert "cluster rejoin NODE" in refusal(unfence.make_plan, database)
    plan = rejoin.make_plan(database, "db2", False)
    assert (plan.details["primary"], plan.details["copy"]) == ("db1", True)


def test_a_fence_is_removed_from_the_primary() -> None:
    closed = primary(read_only=True, fenced=True)
    assert unfence.make_plan(live(closed, replica(), replica())).node == "db1"
    assert "no node is known" in refusal(unfence.make_plan, live(closed, replica(), DOWN))
    assert "no node is known" in refusal(unfence.make_plan, live(closed, replica(8, received=12), replica()))


@pytest.mark.parametrize("phase", notes.NO_WRITE_PHASES)
def test_a_fence_remains_during_a_restore(phase: str) -> None:
    closed = live(primary(read_only=True, fenced=True), replica(), replica())
    cast(FakeDatabase, closed).note = f"restore {notes.Note('main', phase, 'db1', 'bak1', '1-1-42').to_json()}"
    assert "cannot be unfenced now" in refusal(unfence.make_plan, closed)


UUID = "0b5ca31a-ea9f-11f1-b574-ba34a887460d"


def mysql_replica(applied: str, received: str = "", **overrides: Any) -> dict[str, Any]:
    """Return the reply of a MySQL replica that has lost the connection to its primary."""
    position = f"{UUID}:{applied}"
    return (
        orphan()
        | {"position": position, "history": position, "received": f"{UUID}:{received or applied}"}
        | overrides
    )


def test_a_failover_compares_gtid_sets() -> None:
    plan = failover.make_plan(live(DOWN, mysql_replica("1-9", "7-12"), mysql_replica("1-10")), None, False)
    assert (plan.node, plan.details["diverged"]) == ("db2", False)
    assert f"{UUID}:1-12" in plan.will


def test_a_failover_between_diverged_replicas_needs_a_choice() -> None:
    nodes = live(DOWN, mysql_replica("1-9"), mysql_replica("1-8:10"))
    message = refusal(failover.make_plan, nodes, None, True)
    assert f"db2 lacks {UUID}:10; db3 lacks {UUID}:9" in message
    assert "--to NODE --accept-loss" in message
    assert "diverged" in refusal(failover.make_plan, nodes, "db2", False)
    plan = failover.make_plan(nodes, "db2", True)
    assert f"db2 lacks {UUID}:10, which will be lost" in plan.stake
    latest_position(nodes, {"db2": f"{UUID}:1-9", "db3": f"{UUID}:1-8"})
    assert "diverged" in refusal(latest_position, nodes, {"db2": f"{UUID}:1-9", "db3": f"{UUID}:1-8:10"})


def test_transactions_of_a_former_mysql_primary_are_reported() -> None:
    head = {"running": True, "position": f"{UUID}:1-12", "history": f"{UUID}:1-12"}
    current_primary = primary(position=f"{UUID}:1-11", history=f"{UUID}:1-11,{UUID[:-1]}e:1-4")
    plan = rejoin.make_plan(
        live(head, current_primary, mysql_replica("1-11", follows="db2", io="Yes")), "db1", False
    )
    assert plan.details["copy"]
    assert f"changes that only db1 has will be lost: {UUID}:12" in plan.stake


def test_an_old_mysql_primary_with_unacknowledged_writes_gets_a_copy() -> None:
    position = {"position": f"{UUID}:1-9", "history": f"{UUID}:1-9"}
    database = live(
        primary(clients=0, stalled=3, **position),
        primary(**position),
        mysql_replica("1-9", follows="db2", io="Yes"),
    )
    plan = rejoin.make_plan(database, "db1", False)
    assert plan.details["copy"]
    assert "unacknowledged writes of 3 clients" in plan.stake
    assert not rejoin.make_plan(
        live(primary(clients=0, stalled=3), primary(), replica(follows="db2")), "db1", False
    ).stake


DELAYED = Database.model_validate(
    {"mode": "replication", "nodes": ["db1", "db2", "db3"], "delayed": {"db3": "1h"}, "through": "edge"}
)


def delayed_replica(received: int = 9, **overrides: Any) -> dict[str, Any]:
    """Return a replica with a delay of an hour."""
    return orphan(2, received=received, delay=3600, **overrides)


def test_a_switchover_selects_no_delayed_replica() -> None:
    follows = delayed_replica(io="Yes")
    assert switchover.make_plan(live(primary(), replica(3), follows), None).node == "db2"
    for database, to in (
        (live(primary(), replica(), follows), "db3"),
        (live(primary(), DOWN, follows), None),
    ):
        assert "db3 is delayed" in refusal(switchover.make_plan, database, to)


def steps_of_failover(database: LiveDatabase, to: str | None = None, accept_loss: bool = False) -> list[str]:
    """Run a failover, and return those of its steps that change something."""
    executed = cast("FakeDatabase", database).did
    plan = failover.make_plan(database, to, accept_loss)
    failover.carry_out(database, plan)
    return sorted(step for step in executed if "halt" in step) + [
        step for step in executed if "halt" not in step and "stop_receiving" not in step
    ]


def test_a_delayed_replica_provides_its_transactions_and_is_not_promoted() -> None:
    database = live(DOWN, orphan(8), delayed_replica(12), database=DELAYED)
    assert failover.make_plan(database, None, False).node == "db2"
    assert steps_of_failover(database) == [
        "db3: apply 7-1-12",
        "db2: follow db3",
        "db2: promote 7-1-12",
        "db3: follow db2",
        "db3: delay",
    ]


def test_the_last_replica_is_promoted_even_if_it_is_delayed() -> None:
    database = live(DOWN, DOWN, delayed_replica(9), database=DELAYED)
    plan = failover.make_plan(database, None, True)
    assert plan.node == "db3"
    assert "db3 is delayed, and will apply 7 transactions first" in plan.will
    assert steps_of_failover(database, accept_loss=True)[0] == "db3: promote 7-1-9"


def test_a_delayed_replica_is_copied_from_a_current_node() -> None:
    database = live(primary(), delayed_replica(io="Yes"), BLANK, database=DELAYED)
    plan = rejoin.make_plan(database, "db3", False)
    assert plan.details["donor"] == "db1"
    database = live(primary(9), replica(7), replica(3, follows=""), database=DELAYED)
    rejoin.carry_out(database, rejoin.make_plan(database, "db3", False))
    assert cast("FakeDatabase", database).did == ["db3: follow db1", "db3: delay"]


def test_only_delayed_replicas_can_be_held_and_released() -> None:
    database = live(primary(), replica(), delayed_replica(io="Yes"), database=DELAYED)
    hold.carry_out(database, hold.make_plan(database, "db3"))
    assert cast("FakeDatabase", database).did == ["db3: hold"]
    assert "db2 is not delayed" in refusal(hold.make_plan, database, "db2")
    assert "db3 is not held" in refusal(release.make_plan, database, "db3")
    database = live(primary(), replica(), delayed_replica(io="Yes", held=True), database=DELAYED)
    plan = release.make_plan(database, "db3")
    assert "with its delay" in plan.will
    release.carry_out(database, plan)
    assert cast("FakeDatabase", database).did == ["db3: release"]


def test_a_held_replica_with_more_transactions_blocks_a_failover() -> None:
    held = delayed_replica(12, held=True, sql="No")
    assert "cluster db release db3" in refusal(
        failover.make_plan, live(DOWN, orphan(8), held, database=DELAYED), None, False
    )
    assert failover.make_plan(live(DOWN, orphan(12), held, database=DELAYED), None, False).node == "db2"


@pytest.mark.parametrize(("to", "promoted"), [(None, "db3"), ("db2", "db2")])
def test_a_failover_continues_after_one_replica_was_pointed_at_the_other(to: str | None, promoted: str) -> None:
    plan = failover.make_plan(live(DOWN, replica(5, follows="db3"), orphan(9)), to, False)
    assert (plan.node, plan.details["from"], plan.details["candidates"]) == (promoted, "db1", ["db2", "db3"])


def test_a_held_replica_that_restarted_may_have_more_writes() -> None:
    database = live(DOWN, orphan(9), orphan(5, held=True, io="No", sql="No") | {"received": ""})
    assert "cluster db release db3" in refusal(failover.make_plan, database, None, False)
    assert "writes that only db3 received will be lost" in failover.make_plan(database, None, True).stake


def test_rejoin_fails_if_the_replica_cannot_apply_changes() -> None:
    database = live(primary(), replica(), replica(5, sql="No", error="1062: Duplicate entry"))
    assert "--clone" in refusal(rejoin.carry_out, database, rejoin.make_plan(database, "db3", False))
