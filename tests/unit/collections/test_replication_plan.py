"""The plan that chooses the primary, and decides what each replica does."""

from dataclasses import replace
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.replication_successor import (
    successor,
)
from cluster_cli.services.database.replication_node import DIVERGED, NodeState
from cluster_cli.services.database.replication_plan import (
    ATTACH,
    COPY,
    REFUSE,
    STAY,
    plan,
)
from cluster_node.mysql import positions

MEMBERS = ["db1", "db2", "db3"]
BLANK = NodeState(running=True, blank=True)


def at(sequence: int, server: int = 1) -> str:
    return f"7-{server}-{sequence}"


def primary(sequence: int = 9, **more: Any) -> NodeState:
    here = at(sequence)
    return NodeState(
        **{"running": True, "read_only": False, "master": True, "position": here, "history": here, "clients": 2}
        | more
    )


def stopped_primary(sequence: int = 9) -> NodeState:
    """Return a primary after a restart, which takes no writes yet."""
    return primary(sequence, read_only=True, master=False, clients=0)


def replica(sequence: int = 9, of: str = "db1", **more: Any) -> NodeState:
    here = at(sequence)
    return NodeState(
        **{"running": True, "follows": of, "io": "Yes", "sql": "Yes", "position": here, "history": here}
        | {"received": here, "acknowledges": True}
        | more
    )


def test_the_first_of_new_nodes_becomes_the_primary() -> None:
    found = plan(dict.fromkeys(MEMBERS, BLANK), MEMBERS)
    assert (found.primary, found.first, found.opens) == ("db1", True, True)
    assert {name: (part.kind, part.node) for name, part in found.parts.items()} == {
        "db2": (COPY, "db1"),
        "db3": (COPY, "db1"),
    }


def test_a_new_database_needs_all_nodes() -> None:
    assert "db3 did not answer" in plan({"db1": BLANK, "db2": BLANK}, MEMBERS).refused


def test_healthy_nodes_are_not_changed() -> None:
    found = plan({"db1": replica(of="db2"), "db2": primary(), "db3": replica(8, of="db2")}, MEMBERS)
    assert (found.primary, found.opens, found.fetch) == ("db2", False, "")
    assert {part.kind for part in found.parts.values()} == {STAY}


def test_an_empty_node_gets_a_copy_from_a_replica() -> None:
    found = plan({"db1": primary(), "db2": replica(), "db3": BLANK}, MEMBERS)
    assert (found.parts["db3"].kind, found.parts["db3"].node) == (COPY, "db2")


def test_the_primary_is_the_donor_if_no_replica_is_healthy() -> None:
    found = plan({"db1": primary(clients=0), "db2": BLANK, "db3": replica(io="No")}, MEMBERS)
    assert found.parts["db2"].node == "db1"


def test_a_node_that_is_merely_behind_is_attached_to_the_primary() -> None:
    for state in (
        stopped_primary(5),
        replica(7, of="10.0.0.9"),
        replica(6, io="No"),
        replica(stale_password=True),
    ):
        found = plan({"db1": primary(), "db2": state, "db3": replica()}, MEMBERS)
        assert found.parts["db2"].kind == ATTACH


def test_a_node_with_its_own_writes_is_refused() -> None:
    own = "7-1-7,7-2-8"
    found = plan({"db1": primary(), "db2": replace(stopped_primary(), position=at(8, 2), history=own)}, MEMBERS)
    assert found.parts["db2"].kind == REFUSE
    assert "7-2-8" in found.parts["db2"].why
    assert "cluster rejoin db2" in found.parts["db2"].why


def test_a_replica_that_the_primary_rejects_as_diverged_is_refused() -> None:
    found = plan({"db1": primary(), "db2": replica(io="No", errno=DIVERGED, error="diverged")}, MEMBERS)
    assert (found.parts["db2"].kind, found.primary) == (REFUSE, "db1")
    assert "cannot continue to replicate from db1 (diverged)" in found.parts["db2"].why


def test_two_writable_nodes_are_an_error() -> None:
    found = plan({"db1": primary(12), "db2": primary(10), "db3": replica()}, MEMBERS)
    assert "db1 and db2 both take writes" in found.refused
    assert at(12) in found.refused
    assert at(10) in found.refused
    assert found.parts == {}


def test_a_restarted_primary_takes_writes_again() -> None:
    found = plan({"db1": stopped_primary(), "db2": replica(9, io="Connecting"), "db3": replica(8)}, MEMBERS)
    assert (found.primary, found.opens, found.fetch, found.refused) == ("db1", True, "", "")


def test_a_primary_fetches_writes_that_it_lost_in_a_crash() -> None:
    cut = {"io": "No", "errno": DIVERGED}
    found = plan({"db1": stopped_primary(9), "db2": replica(10, **cut), "db3": replica(12, **cut)}, MEMBERS)
    assert (found.primary, found.opens, found.fetch, found.refused) == ("db1", True, "db3", "")
    assert {part.kind for part in found.parts.values()} == {ATTACH}


def test_a_replica_that_cannot_apply_writes_cannot_supply_them() -> None:
    stuck = replica(9, received=at(12), io="No", sql="No")
    assert (
        "cluster failover" in plan({"db1": stopped_primary(9), "db2": stuck, "db3": replica(9)}, MEMBERS).refused
    )


def test_a_silent_node_prevents_writes() -> None:
    found = plan({"db1": stopped_primary(), "db2": replica()}, MEMBERS)
    assert "db3 did not answer" in found.refused
    assert "cluster failover" in found.refused


def test_replicas_of_an_empty_primary_are_not_promoted() -> None:
    assert "cluster failover" in plan({"db1": BLANK, "db2": replica(), "db3": replica()}, MEMBERS).refused


def test_a_fenced_database_takes_no_writes() -> None:
    found = plan({"db1": primary(read_only=True, fenced=True), "db2": replica(io="No", fenced=True)}, MEMBERS)
    assert (found.primary, found.opens, found.parts["db2"].kind) == ("db1", False, ATTACH)


def test_the_only_node_with_data_becomes_the_primary() -> None:
    found = plan({"db1": BLANK, "db2": stopped_primary(), "db3": BLANK}, MEMBERS)
    assert (found.primary, found.opens, found.first) == ("db2", True, False)


STATES = st.one_of(
    st.just(BLANK),
    st.builds(primary, st.integers(1, 9)),
    st.builds(stopped_primary, st.integers(1, 9)),
    st.builds(
        lambda own, more, of, io, sql: replica(own, of=of, io=io, sql=sql, received=at(own + more)),
        st.integers(1, 9),
        st.integers(0, 3),
        st.sampled_from([*MEMBERS, "10.0.0.9"]),
        st.sampled_from(["Yes", "No", "Connecting"]),
        st.sampled_from(["Yes", "No"]),
    ),
)


@given(st.dictionaries(st.sampled_from(MEMBERS), STATES, min_size=1))
def test_a_new_primary_has_all_writes(states: dict[str, NodeState]) -> None:
    found, now = plan(states, MEMBERS), [name for name, state in states.items() if state.writable]
    if len(now) == 1:
        assert (found.primary, found.opens) == (now[0], False)
    elif found.primary and not found.first:
        assert now == []
        assert set(states) == set(MEMBERS)
        most = positions.furthest(state.latest_position for state in states.values() if not state.blank)
        holder = states[found.fetch or found.primary]
        assert positions.distance(most, holder.latest_position) == 0
        assert states[found.primary].follows_nobody
    else:
        assert bool(found.refused) != found.first


@given(st.dictionaries(st.sampled_from(MEMBERS), STATES, min_size=1))
def test_data_is_never_replaced_by_a_copy(states: dict[str, NodeState]) -> None:
    for name, part in plan(states, MEMBERS).parts.items():
        assert part.kind != COPY or states[name].blank
        assert part.kind != COPY or part.node != name


def test_the_most_advanced_replica_takes_over() -> None:
    found = successor({"db1": primary(9), "db2": replica(7), "db3": replica(8)}, MEMBERS)
    assert (found.old, found.new) == ("db1", "db3")


def test_a_switchover_needs_healthy_replicas() -> None:
    found = successor({"db1": primary(), "db2": replica(), "db3": replica(io="No")}, MEMBERS)
    assert (found.new, found.why) == ("", "replication from db1 does not work on db3")
    assert "db3" in successor({"db1": primary(), "db2": replica()}, MEMBERS).why
    assert "apply" in successor({"db1": primary(5000), "db2": replica(1), "db3": replica(1)}, MEMBERS).why
    assert "several nodes" in successor({"db1": primary(), "db2": primary(), "db3": replica()}, MEMBERS).why


UUID = "0b5ca31a-ea9f-11f1-b574-ba34a887460d"


def with_gtids(last: int, state: NodeState, more: str = "") -> NodeState:
    """Return a state with the GTID set of a MySQL node."""
    has = f"{UUID}:1-{last}{more}"
    return replace(state, position=has, history=has, received=has if state.follows else "")


def test_a_crashed_mysql_primary_keeps_unacknowledged_writes() -> None:
    states = {
        "db1": with_gtids(12, stopped_primary()),
        "db2": with_gtids(11, replica()),
        "db3": with_gtids(9, replica()),
    }
    found = plan(states, MEMBERS)
    assert (found.primary, found.opens, found.fetch, found.refused) == ("db1", True, "", "")


def test_a_mysql_node_with_its_own_writes_is_refused() -> None:
    states = {
        "db1": with_gtids(12, primary()),
        "db2": with_gtids(12, replica()),
        "db3": with_gtids(11, stopped_primary(), ":13"),
    }
    found = plan(states, MEMBERS)
    assert found.parts["db3"].kind == REFUSE
    assert f"{UUID}:13" in found.parts["db3"].why


def test_a_delayed_replica_is_neither_a_donor_nor_a_new_primary() -> None:
    late = replica(2, delay=3600, received=at(9))
    assert plan({"db1": primary(), "db2": late, "db3": BLANK}, MEMBERS).parts["db3"].node == "db1"
    assert plan({"db1": primary(), "db2": late, "db3": replica()}, MEMBERS).parts["db2"].kind == STAY
    assert successor({"db1": primary(), "db2": late, "db3": replica(7)}, MEMBERS).new == "db3"
    assert successor({"db1": primary(), "db2": late}, MEMBERS[:2]).why == "db2 replicates with a delay"


def test_lost_writes_are_fetched_from_a_node_that_applied_them() -> None:
    late = replica(2, delay=3600, received=at(12))
    assert plan({"db1": stopped_primary(9), "db2": late, "db3": replica(12)}, MEMBERS).fetch == "db3"
    assert "cluster failover" in plan({"db1": stopped_primary(9), "db2": late, "db3": replica(9)}, MEMBERS).refused


def test_a_held_replica_is_not_changed() -> None:
    held = replica(2, held=True, delay=3600, sql="No", received=at(9))
    assert plan({"db1": primary(), "db2": held, "db3": replica()}, MEMBERS).parts["db2"].kind == STAY
    elsewhere = plan({"db1": replica(of="db3"), "db2": held, "db3": primary()}, MEMBERS).parts["db2"]
    assert (elsewhere.kind, "cluster db release db2" in elsewhere.why) == (REFUSE, True)


IN_USE = NodeState(running=True, foreign=True, read_only=False)


def test_the_node_with_existing_databases_becomes_the_primary() -> None:
    """The other nodes, which are empty, get a copy."""
    found = plan({"db1": BLANK, "db2": IN_USE, "db3": BLANK}, MEMBERS)
    assert (found.primary, found.first, found.opens) == ("db2", False, False)
    assert {part.kind for part in found.parts.values()} == {COPY}
    stopped = replace(IN_USE, read_only=True)
    found = plan({"db1": BLANK, "db2": stopped, "db3": BLANK}, MEMBERS)
    assert (found.primary, found.first, found.opens) == ("db2", False, True)


def test_existing_databases_are_never_replaced() -> None:
    """The plan is refused if two nodes have data of their own, or if one has and the cluster has data too."""
    assert "db2 and db3 have databases" in plan({"db1": BLANK, "db2": IN_USE, "db3": IN_USE}, MEMBERS).refused
    assert "db3 has databases" in plan({"db1": primary(), "db2": replica(), "db3": IN_USE}, MEMBERS).refused
