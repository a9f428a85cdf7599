"""A spare node replaces a database node only if that is safe. Replaced nodes are ignored afterwards."""

import json
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database import replace
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.render.load import parse
from cluster_cli.services.database import galera_status as galera
from cluster_cli.services.database import replication_status as state
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.replication_node import NodeState
from cluster_cli.services.database.replication_plan import make_plan
from cluster_cli.topology.databases import Database

TEXT = """
name: shop
provider: existing
network: {subnet: 192.0.2.0/24}
nodes:
  db1: {address: 192.0.2.1}
  db2: {address: 192.0.2.2}
  db3: {address: 192.0.2.3}
  free1: {address: 192.0.2.8}
  free2: {address: 192.0.2.9}
databases:
  main: {mode: replication, nodes: [db1, db2, db3], spares: [free1, free2]}
"""
DOWN, STOPPED = None, "stopped"


def reply_of(**overrides: Any) -> str:
    """Return the reply of a database node."""
    defaults = {"running": True, "position": "7-1-9", "history": "7-1-9", "received": "7-1-9"}
    return json.dumps(defaults | overrides) + "\n"


PRIMARY = reply_of(read_only=False, master=True, clients=2)
REPLICA = reply_of(follows="db1", io="Yes", sql="Yes")


@dataclass
class FakeDatabase:
    """A database with canned replies.

    Attributes:
        answers: The reply of each node.
        reached: Pairs (A, B) in which node A can reach the database server of node B.
    """

    answers: dict[str, str | None]
    path: Path = Path("topology.yml")
    reached: tuple[tuple[str, str], ...] = ()
    free: tuple[str, ...] = ("free1", "free2")
    kind = "database"
    name: str = "main"
    messages: list[str] = field(default_factory=list)

    @property
    def database(self) -> Database:
        return parse(TEXT).databases["main"]

    @property
    def nodes(self) -> tuple[str, ...]:
        return self.database.nodes

    @property
    def workspace(self) -> Any:
        return SimpleNamespace(topology=parse(TEXT), paths=SimpleNamespace(topology=self.path))

    def address(self, node: str) -> str:
        return f"192.0.2.{node[-1]}"

    def run(self, node: str, command: str, **_: Any) -> CommandResult:
        if command == notes.READ_COMMAND:
            return CommandResult(node, 0, "", "")
        if node in ("free1", "free2"):
            return CommandResult(node, 0 if node in self.free else 255, "", "")
        if "/dev/tcp" in command:
            target = next(member for member in self.nodes if f"/{self.address(member)}/" in command)
            return CommandResult(node, 0 if (node, target) in self.reached else 1, "", "")
        text = self.answers[node]
        if text is DOWN:
            return CommandResult(node, 255, "", "no route")
        return CommandResult(node, 0, "" if text == STOPPED else text, "")

    def on_all(self, nodes: Any, work: Any) -> dict[str, Any]:
        return {node: work(node) for node in nodes}

    def send_to_balancers(self, *_: str) -> dict[str, str]:
        return {}

    def report(self, _node: str, text: str) -> None:
        self.messages.append(text)


def live(db1: str | None, db2: str | None, db3: str | None, **overrides: Any) -> LiveDatabase:
    return cast("LiveDatabase", FakeDatabase({"db1": db1, "db2": db2, "db3": db3}, **overrides))


def refusal(database: LiveDatabase, node: str, by: str | None = None) -> str:
    with pytest.raises(ClusterError) as caught:
        replace.make_plan(database, node, by)
    return str(caught.value)


def test_the_first_reachable_spare_replaces_a_dead_node() -> None:
    result = replace.make_plan(live(PRIMARY, DOWN, REPLICA), "db2", None)
    assert result.details == {"spare": "free1"}
    assert result.evidence[:3] == ("db1: primary (accepts writes)", "db2: does not answer", "db3: replica")
    assert "will remove db2 from main" in result.stake
    assert (
        replace.make_plan(live(PRIMARY, DOWN, REPLICA, free=("free2",)), "db2", None).details["spare"] == "free2"
    )
    assert replace.make_plan(live(PRIMARY, DOWN, REPLICA), "db2", "free2").details["spare"] == "free2"


def test_a_node_is_replaced_while_writes_wait_for_it() -> None:
    """A failed replica can be replaced even if writes are blocked because no other replica acknowledges them."""
    waiting = reply_of(read_only=False, master=True, clients=1, stalled=3, stalled_seconds=3600)
    assert replace.make_plan(live(waiting, DOWN, DOWN), "db2", None).details == {"spare": "free1"}
    alone = reply_of(read_only=False, master=True, clients=0)
    assert replace.make_plan(live(alone, DOWN, DOWN), "db2", None).details == {"spare": "free1"}


def test_a_running_replica_can_be_replaced() -> None:
    assert replace.make_plan(live(PRIMARY, REPLICA, REPLICA), "db2", None).node == "db2"
    assert (
        "its server does not answer" in replace.make_plan(live(PRIMARY, STOPPED, REPLICA), "db2", None).evidence[1]
    )


def test_a_node_that_may_accept_writes_is_not_replaced() -> None:
    assert "cluster switchover main" in refusal(live(PRIMARY, REPLICA, REPLICA), "db1")
    alone = reply_of(follows="db1", io="Connecting", sql="Yes")
    assert "cluster failover main" in refusal(live(DOWN, alone, alone), "db1")
    assert "cluster failover main" in refusal(live(DOWN, alone, alone), "db2")
    alive = live(PRIMARY, DOWN, REPLICA, reached=(("db3", "db2"),))
    assert "its server is reachable from db3" in refusal(alive, "db2")


def test_only_a_reachable_spare_replaces_a_node() -> None:
    assert "db3 is not a spare" in refusal(live(PRIMARY, DOWN, REPLICA), "db2", "db3")
    assert "free2 cannot be reached" in refusal(live(PRIMARY, DOWN, REPLICA, free=("free1",)), "db2", "free2")
    assert "free1 and free2 cannot be reached" in refusal(live(PRIMARY, DOWN, REPLICA, free=()), "db2")
    assert "not a node of database" in refusal(live(PRIMARY, DOWN, REPLICA), "free1")


def test_the_two_nodes_are_exchanged_in_the_topology(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(TEXT)
    database = live(PRIMARY, DOWN, REPLICA, path=path)
    replace.carry_out(database, replace.make_plan(database, "db2", None))
    changed = parse(path.read_text()).databases["main"]
    assert (changed.nodes, changed.spares) == (("db1", "free1", "db3"), ("db2", "free2"))
    assert any(
        line.startswith("+  main:") and "free1, db3" in line for line in cast("FakeDatabase", database).messages
    )


def test_status_reports_replicas_outside_of_the_topology() -> None:
    database = parse(TEXT).databases["main"]
    primary = NodeState(running=True, read_only=False, master=True, clients=2, strangers=["192.0.2.9"])
    rows = {"db1": state.member(None) | primary.__dict__ | {"state": "primary"}}
    row = state.describe(database, rows, None) | {"nodes": rows}
    assert any("192.0.2.9 is not a node of the database" in text for _, text in state.problems(database, row))
    member = {"state": "Synced", "primary": True, "members": 4, "waiting": 0, "position": "9", "read_only": False}
    group = Database.model_validate({"nodes": ["db1", "db2", "db3"]})
    nodes = dict.fromkeys(group.nodes, member)
    messages = [
        text for _, text in galera.problems(group, galera.describe(group, nodes, "db1") | {"nodes": nodes})
    ]
    assert any("4 nodes vote, but the topology has 3" in text for text in messages)


def test_a_primary_with_unknown_replicas_stays_the_primary() -> None:
    """Replicas that are not in the topology cause no change of primary. A separate step disconnects them."""
    primary = NodeState(
        running=True, read_only=False, master=True, position="7-1-9", history="7-1-9", strangers=["x"]
    )
    assert make_plan({"db1": primary, "db2": NodeState(running=True, blank=True)}, ["db1", "db2"]).primary == "db1"
