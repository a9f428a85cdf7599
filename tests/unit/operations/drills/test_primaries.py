"""After a drill (a fault injection test) has restarted a primary, the drill makes that primary writable again.

The drill has to do this itself. It holds the cluster's lock, so an operator could not run the necessary command.
"""

from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.drill import primaries
from cluster_cli.operations.drills import lost_primary, recoveries
from cluster_cli.render.load import parse
from cluster_cli.services.database.replication_node import NodeState

TOPOLOGY = parse("""
name: shop
provider: podman
nodes: {a: {}, b: {}, c: {}}
databases: {main: {mode: replication, nodes: [a, b]}}
""")
RUN: Any = SimpleNamespace(workspace=SimpleNamespace(topology=TOPOLOGY), emit=lambda _: None)
RESTARTED = NodeState(running=True, position="7-1-9", history="7-1-9")
PRIMARY = replace(RESTARTED, read_only=False, master=True)
REPLICA = replace(RESTARTED, follows="a", io="Yes", sql="Yes")
AHEAD = replace(REPLICA, io="No", position="7-1-11", history="7-1-11")


def recovery_steps(monkeypatch: pytest.MonkeyPatch, victim: str, **states: NodeState | None) -> list[str]:
    """Return the steps that a drill takes on nodes in these states."""
    recorded: list[str] = []
    monkeypatch.setattr(primaries, "node_states", lambda _: states)
    monkeypatch.setattr(primaries, "run_step", lambda _, *args, **__: recorded.append(" ".join(args)))
    monkeypatch.setattr(
        primaries, "repoint_replica", lambda _, node, primary: recorded.append(f"{node} follow {primary}")
    )
    drill: Any = SimpleNamespace(name="", target=SimpleNamespace(nodes=[victim]), fault=SimpleNamespace(nodes=1))
    recoveries.recover_databases(RUN, drill)
    return recorded


def test_a_restarted_primary_accepts_writes(monkeypatch: pytest.MonkeyPatch) -> None:
    assert recovery_steps(monkeypatch, "a", a=RESTARTED, b=REPLICA) == ["a promote"]


def test_the_primary_first_fetches_the_writes_that_it_lost(monkeypatch: pytest.MonkeyPatch) -> None:
    assert recovery_steps(monkeypatch, "a", a=RESTARTED, b=AHEAD) == [
        "a follow b",
        "a promote 7-1-11",
        "b follow a",
    ]


def test_other_databases_are_not_changed(monkeypatch: pytest.MonkeyPatch) -> None:
    assert recovery_steps(monkeypatch, "a", a=PRIMARY, b=REPLICA) == []
    assert recovery_steps(monkeypatch, "a", a=RESTARTED, b=None) == []  # b may have later writes
    assert recovery_steps(monkeypatch, "c", a=RESTARTED, b=REPLICA) == []  # the drill did not cause this


def test_an_unsafe_state_is_left_to_an_operator(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ClusterError, match="main needs an operator"):
        recovery_steps(monkeypatch, "a", a=RESTARTED, b=replace(AHEAD, sql="No"))


@pytest.mark.parametrize(
    ("old", "others", "expected"),
    [
        (RESTARTED, {"b": PRIMARY, "c": replace(REPLICA, follows="b")}, ["rejoin a"]),
        (RESTARTED, {"b": PRIMARY, "c": REPLICA}, ["redirect ['c'] a b", "rejoin a"]),  # an interrupted failover
        (replace(REPLICA, follows="b"), {"b": PRIMARY}, []),
        (NodeState(), {"b": REPLICA}, ["a start"]),  # the failover stopped a, but promoted no replica
        (PRIMARY, {"b": REPLICA}, []),
    ],
)
def test_the_old_primary_returns_from_each_stage_of_a_failover(
    old: NodeState, others: dict[str, NodeState], expected: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    recorded: list[str] = []
    monkeypatch.setattr(primaries, "node_states", lambda _: {"a": old, **others})
    monkeypatch.setattr(primaries, "run_step", lambda _, *args, **__: recorded.append(" ".join(args)))
    monkeypatch.setattr(primaries, "redirect", lambda _, *args: recorded.append("redirect {} {} {}".format(*args)))
    monkeypatch.setattr(primaries, "rejoin_node", lambda _, node: recorded.append(f"rejoin {node}"))
    primaries.bring_back_primary(RUN, "a")
    assert recorded == expected


@pytest.mark.parametrize(
    ("replica", "expected"),
    [
        (replace(REPLICA, lag=0), []),
        (None, ["does not replicate"]),
        (replace(REPLICA, lag=0, held=True), ["does not replicate"]),
        (replace(REPLICA, lag=11), ["too far behind"]),
    ],
)
def test_a_primary_is_powered_off_only_if_the_failover_can_succeed(
    replica: NodeState | None, expected: list[str]
) -> None:
    live: Any = SimpleNamespace(name="main", database=TOPOLOGY.databases["main"])
    reasons = lost_primary.failover_obstacles(live, {"a": replace(PRIMARY, clients=1), "b": replica}, "a")
    assert all(text in reason for text, reason in zip(expected, reasons, strict=True))


def test_a_primary_that_acknowledges_writes_alone_is_not_powered_off() -> None:
    live: Any = SimpleNamespace(name="main", database=TOPOLOGY.databases["main"])
    states = {"a": replace(PRIMARY, master=False, clients=1), "b": replace(REPLICA, lag=0)}
    assert "no replica confirms" in next(lost_primary.failover_obstacles(live, states, "a"))
