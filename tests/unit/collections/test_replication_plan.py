"""The plan that chooses the primary, and an action for each replica."""

from dataclasses import replace
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.replication_successor import (
    choose_successor,
)
from cluster_cli.services.database.replication_node import DIVERGED, NodeState
from cluster_cli.services.database.replication_plan import (
    ATTACH,
    COPY,
    REFUSE,
    STAY,
    make_plan,
)
from cluster_node.mysql import positions

MEMBERS = ["db1", "db2", "db3"]
BLANK = NodeState(running=True, blank=True)


def gtid_at(sequence: int, server: int = 1) -> str:
    return f"7-{server}-{sequence}"


def primary(sequence: int = 9, **overrides: Any) -> NodeState:
    position = gtid_at(sequence)
    return NodeState(
        **{
            "running": True,
            "read_only": False,
            "master": True,
            "position": position,
            "history": position,
            "clients": 2,
        }
        | overrides
    )


def stopped_primary(sequence: int = 9) -> NodeState:
    """Return a primary after a restart, which accepts no writes yet."""
    return primary(sequence, read_only=True, master=False, clients=0)


def replica(sequence: int = 9, source: str = "db1", **overrides: Any) -> NodeState:
    position = gtid_at(sequence)
    return NodeState(
        **{
            "running": True,
            "follows": source,
            "io": "Yes",
            "sql": "Yes",
            "position": position,
            "history": position,
        }
        | {"received": position, "acknowledges": True}
        | overrides
    )


def test_the_first_of_new_nodes_becomes_the_primary() -> None:
    result = make_plan(dict.fromkeys(MEMBERS, BLANK), MEMBERS)
    assert (result.primary, result.is_new, result.enables_writes) == ("db1", True, True)
    assert {name: (part.kind, part.node) for name, part in result.actions.items()} == {
        "db2": (COPY, "db1"),
        "db3": (COPY, "db1"),
    }


def test_a_new_database_needs_all_nodes() -> None:
    assert "db3 did not answer" in make_plan({"db1": BLANK, "db2": BLANK}, MEMBERS).refused


def test_healthy_nodes_are_not_changed() -> None:
    result = make_plan({"db1": replica(source="db2"), "db2": primary(), "db3": replica(8, source="db2")}, MEMBERS)
    assert (result.primary, result.enables_writes, result.fetch_from) == ("db2", False, "")
    assert {part.kind for part in result.actions.values()} == {STAY}


def test_an_empty_node_gets_a_copy_from_a_replica() -> None:
    result = make_plan({"db1": primary(), "db2": replica(), "db3": BLANK}, MEMBERS)
    assert (result.actions["db3"].kind, result.actions["db3"].node) == (COPY, "db2")


def test_the_primary_is_the_donor_if_no_replica_is_healthy() -> None:
    result = make_plan({"db1": primary(clients=0), "db2": BLANK, "db3": replica(io="No")}, MEMBERS)
    assert result.actions["db2"].node == "db1"


def test_a_node_that_is_merely_behind_is_attached_to_the_primary() -> None:
    for state in (
        stopped_primary(5),
        replica(7, source="10.0.0.9"),
        replica(6, io="No"),
        replica(stale_password=True),
    ):
        result = make_plan({"db1": primary(), "db2": state, "db3": replica()}, MEMBERS)
        assert result.actions["db2"].kind == ATTACH


def test_a_node_with_its_own_writes_is_refused() -> None:
    history = "7-1-7,7-2-8"
    result = make_plan(
        {"db1": primary(), "db2": replace(stopped_primary(), position=gtid_at(8, 2), history=history)}, MEMBERS
    )
    assert result.actions["db2"].kind == REFUSE
    assert "7-2-8" in result.actions["db2"].reason
    assert "cluster rejoin db2" in result.actions["db2"].reason


def test_a_replica_that_the_primary_rejects_as_diverged_is_refused() -> None:
    result = make_plan({"db1": primary(), "db2": replica(io="No", errno=DIVERGED, error="diverged")}, MEMBERS)
    assert (result.actions["db2"].kind, result.primary) == (REFUSE, "db1")
    assert "cannot continue to replicate from db1 (diverged)" in result.actions["db2"].reason


def test_two_writable_nodes_are_an_error() -> None:
    result = make_plan({"db1": primary(12), "db2": primary(10), "db3": replica()}, MEMBERS)
    assert "db1 and db2 both accept writes" in result.refused
    assert gtid_at(12) in result.refused
    assert gtid_at(10) in result.refused
    assert result.actions == {}


def test_a_restarted_primary_accepts_writes_again() -> None:
    result = make_plan({"db1": stopped_primary(), "db2": replica(9, io="Connecting"), "db3": replica(8)}, MEMBERS)
    assert (result.primary, result.enables_writes, result.fetch_from, result.refused) == ("db1", True, "", "")


def test_a_primary_fetches_writes_that_it_lost_in_a_crash() -> None:
    disconnected = {"io": "No", "errno": DIVERGED}
    result = make_plan(
        {"db1": stopped_primary(9), "db2": replica(10, **disconnected), "db3": replica(12, **disconnected)},
        MEMBERS,
    )
    assert (result.primary, result.enables_writes, result.fetch_from, result.refused) == ("db1", True, "db3", "")
    assert {part.kind for part in result.actions.values()} == {ATTACH}


def test_a_replica_that_cannot_apply_writes_cannot_supply_them() -> None:
    stuck = replica(9, received=gtid_at(12), io="No", sql="No")
    assert (
        "cluster failover"
        in make_plan({"db1": stopped_primary(9), "db2": stuck, "db3": replica(9)}, MEMBERS).refused
    )


def test_an_unreachable_node_prevents_writes() -> None:
    result = make_plan({"db1": stopped_primary(), "db2": replica()}, MEMBERS)
    assert "db3 did not answer" in result.refused
    assert "cluster failover" in result.refused


def test_replicas_of_an_empty_primary_are_not_promoted() -> None:
    assert "cluster failover" in make_plan({"db1": BLANK, "db2": replica(), "db3": replica()}, MEMBERS).refused


def test_a_fenced_database_accepts_no_writes() -> None:
    result = make_plan(
        {"db1": primary(read_only=True, fenced=True), "db2": replica(io="No", fenced=True)}, MEMBERS
    )
    assert (result.primary, result.enables_writes, result.actions["db2"].kind) == ("db1", False, ATTACH)


def test_the_only_node_with_data_becomes_the_primary() -> None:
    result = make_plan({"db1": BLANK, "db2": stopped_primary(), "db3": BLANK}, MEMBERS)
    assert (result.primary, result.enables_writes, result.is_new) == ("db2", True, False)


STATES = st.one_of(
    st.just(BLANK),
    st.builds(primary, st.integers(1, 9)),
    st.builds(stopped_primary, st.integers(1, 9)),
    st.builds(
        lambda own, more, of, io, sql: replica(own, source=of, io=io, sql=sql, received=gtid_at(own + more)),
        st.integers(1, 9),
        st.integers(0, 3),
        st.sampled_from([*MEMBERS, "10.0.0.9"]),
        st.sampled_from(["Yes", "No", "Connecting"]),
        st.sampled_from(["Yes", "No"]),
    ),
)


@given(st.dictionaries(st.sampled_from(MEMBERS), STATES, min_size=1))
def test_a_new_primary_has_all_writes(states: dict[str, NodeState]) -> None:
    result, writable = make_plan(states, MEMBERS), [name for name, state in states.items() if state.writable]
    if len(writable) == 1:
        assert (result.primary, result.enables_writes) == (writable[0], False)
    elif result.primary and not result.is_new:
        assert writable == []
        assert set(states) == set(MEMBERS)
        furthest = positions.most_advanced(state.latest_position for state in states.values() if not state.blank)
        holder = states[result.fetch_from or result.primary]
        assert positions.distance(furthest, holder.latest_position) == 0
        assert states[result.primary].follows_nobody
    else:
        assert bool(result.refused) != result.is_new


@given(st.dictionaries(st.sampled_from(MEMBERS), STATES, min_size=1))
def test_data_is_never_replaced_by_a_copy(states: dict[str, NodeState]) -> None:
    for name, part in make_plan(states, MEMBERS).actions.items():
        assert part.kind != COPY or states[name].blank
        assert part.kind != COPY or part.node != name


def test_the_most_advanced_replica_takes_over() -> None:
    result = choose_successor({"db1": primary(9), "db2": replica(7), "db3": replica(8)}, MEMBERS)
    assert (result.old, result.new) == ("db1", "db3")


def test_a_node_that_the_balancers_do_not_know_yet_is_the_last_choice() -> None:
    states = {"db1": primary(9), "db2": replica(9), "db3": replica(7, has_health_check=True)}
    assert choose_successor(states, MEMBERS).new == "db3"


def test_a_switchover_needs_healthy_replicas() -> None:
    result = choose_successor({"db1": primary(), "db2": replica(), "db3": replica(io="No")}, MEMBERS)
    assert (result.new, result.why) == ("", "replication from db1 does not work on db3")
    assert "db3" in choose_successor({"db1": primary(), "db2": replica()}, MEMBERS).why
    assert "apply" in choose_successor({"db1": primary(5000), "db2": replica(1), "db3": replica(1)}, MEMBERS).why
    assert "several nodes" in choose_successor({"db1": primary(), "db2": primary(), "db3": replica()}, MEMBERS).why


UUID = "0b5ca31a-ea9f-11f1-b574-ba34a887460d"


def with_gtids(last: int, state: NodeState, suffix: str = "") -> NodeState:
    """Return a state with the GTID set of a MySQL node."""
    gtids = f"{UUID}:1-{last}{suffix}"
    return replace(state, position=gtids, history=gtids, received=gtids if state.follows else "")


def test_a_crashed_mysql_primary_keeps_unacknowledged_writes() -> None:
    states = {
        "db1": with_gtids(12, stopped_primary()),
        "db2": with_gtids(11, replica()),
        "db3": with_gtids(9, replica()),
    }
    result = make_plan(states, MEMBERS)
    assert (result.primary, result.enables_writes, result.fetch_from, result.refused) == ("db1", True, "", "")


def test_a_mysql_node_with_its_own_writes_is_refused() -> None:
    states = {
        "db1": with_gtids(12, primary()),
        "db2": with_gtids(12, replica()),
        "db3": with_gtids(11, stopped_primary(), ":13"),
    }
    result = make_plan(states, MEMBERS)
    assert result.actions["db3"].kind == REFUSE
    assert f"{UUID}:13" in result.actions["db3"].reason


def test_a_delayed_replica_is_neither_a_donor_nor_a_new_primary() -> None:
    delayed = replica(2, delay=3600, received=gtid_at(9))
    assert make_plan({"db1": primary(), "db2": delayed, "db3": BLANK}, MEMBERS).actions["db3"].node == "db1"
    assert make_plan({"db1": primary(), "db2": delayed, "db3": replica()}, MEMBERS).actions["db2"].kind == STAY
    assert choose_successor({"db1": primary(), "db2": delayed, "db3": replica(7)}, MEMBERS).new == "db3"
    assert choose_successor({"db1": primary(), "db2": delayed}, MEMBERS[:2]).why == "db2 replicates with a delay"


def test_lost_writes_are_fetched_from_a_node_that_applied_them() -> None:
    delayed = replica(2, delay=3600, received=gtid_at(12))
    assert make_plan({"db1": stopped_primary(9), "db2": delayed, "db3": replica(12)}, MEMBERS).fetch_from == "db3"
    assert (
        "cluster failover"
        in make_plan({"db1": stopped_primary(9), "db2": delayed, "db3": replica(9)}, MEMBERS).refused
    )


def test_a_held_replica_is_not_changed() -> None:
    held = replica(2, held=True, delay=3600, sql="No", received=gtid_at(9))
    assert make_plan({"db1": primary(), "db2": held, "db3": replica()}, MEMBERS).actions["db2"].kind == STAY
    elsewhere = make_plan({"db1": replica(source="db3"), "db2": held, "db3": primary()}, MEMBERS).actions["db2"]
    assert (elsewhere.kind, "cluster db release db2" in elsewhere.reason) == (REFUSE, True)


IN_USE = NodeState(running=True, foreign=True, read_only=False)


def test_the_node_with_existing_databases_becomes_the_primary() -> None:
    """The other nodes, which are empty, get a copy."""
    result = make_plan({"db1": BLANK, "db2": IN_USE, "db3": BLANK}, MEMBERS)
    assert (result.primary, result.is_new, result.enables_writes) == ("db2", False, False)
    assert {part.kind for part in result.actions.values()} == {COPY}
    stopped = replace(IN_USE, read_only=True)
    result = make_plan({"db1": BLANK, "db2": stopped, "db3": BLANK}, MEMBERS)
    assert (result.primary, result.is_new, result.enables_writes) == ("db2", False, True)


def test_existing_databases_are_never_replaced() -> None:
    """The plan is refused if one node has existing databases and another node has any data."""
    assert "db2 and db3 have databases" in make_plan({"db1": BLANK, "db2": IN_USE, "db3": IN_USE}, MEMBERS).refused
    assert "db3 has databases" in make_plan({"db1": primary(), "db2": replica(), "db3": IN_USE}, MEMBERS).refused
