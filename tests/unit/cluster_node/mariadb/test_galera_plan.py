"""Choosing the node that starts a Galera group. All nodes must respond, and the one with the newest data wins."""

from hypothesis import given
from hypothesis import strategies as st

from cluster_node.mariadb.galera_plan import (
    NodeState,
    Plan,
    find_conflict,
    plan_bootstrap,
    replaces_data,
)

MEMBERS = ["db1", "db2", "db3"]
GROUP = "11111111-2222-3333-4444-555555555555"
NEW = NodeState(running=False)


def stopped(seqno: int, group: str = GROUP) -> NodeState:
    return NodeState(running=False, group=group, seqno=seqno)


def test_a_new_group_starts_on_the_first_node() -> None:
    assert plan_bootstrap(dict.fromkeys(MEMBERS, NEW), MEMBERS) == Plan(first="db1", empty=True)


def test_a_running_group_is_not_started_again() -> None:
    alive = NodeState(running=True, status="Primary", group=GROUP)
    assert plan_bootstrap({"db2": alive, "db3": stopped(9)}, MEMBERS) == Plan()


def test_a_group_starts_on_its_most_advanced_node() -> None:
    assert plan_bootstrap({"db1": stopped(7), "db2": stopped(12), "db3": stopped(12)}, MEMBERS).first == "db2"


def test_a_new_node_does_not_prevent_the_start() -> None:
    assert plan_bootstrap({"db1": NEW, "db2": stopped(3), "db3": stopped(1)}, MEMBERS).first == "db2"


def test_an_unreachable_node_prevents_the_start() -> None:
    result = plan_bootstrap({"db1": stopped(7), "db3": stopped(12)}, MEMBERS)
    assert result.first == ""
    assert "db2 did not respond" in result.refused
    assert f"db3 is at {GROUP}:12" in result.refused


def test_a_new_group_needs_all_nodes() -> None:
    assert "db3 did not respond" in plan_bootstrap({"db1": NEW, "db2": NEW}, MEMBERS).refused


def test_data_of_two_groups_prevents_the_start() -> None:
    other = "99999999-2222-3333-4444-555555555555"
    assert (
        "different groups"
        in plan_bootstrap({"db1": stopped(7), "db2": stopped(8, other), "db3": stopped(7)}, MEMBERS).refused
    )


@given(st.dictionaries(st.sampled_from(MEMBERS), st.integers(-1, 50), min_size=1))
def test_the_first_node_has_all_writes(seqnos: dict[str, int]) -> None:
    result = plan_bootstrap({name: stopped(seqno) for name, seqno in seqnos.items()}, MEMBERS)
    if result.first:
        assert set(seqnos) == set(MEMBERS)
        assert seqnos[result.first] == max(seqnos.values())
    else:
        assert set(seqnos) != set(MEMBERS)


IN_USE = NodeState(running=True, alone=True, data="shop (17 MB)")
RUNNING = NodeState(running=True, status="Primary", group=GROUP)


def test_a_group_starts_on_the_node_with_existing_databases() -> None:
    """The node's position in the list of members does not matter."""
    states = {"db1": NEW, "db2": IN_USE, "db3": NEW}
    assert [find_conflict(name, states) for name in states] == ["", "", ""]
    assert plan_bootstrap(states, MEMBERS) == Plan(first="db2")
    assert not replaces_data("db1", states, "db2")


def test_different_databases_prevent_the_start() -> None:
    """The error names the databases of each node."""
    states = {"db1": NEW, "db2": IN_USE, "db3": NodeState(running=False, data="wiki (1 MB)")}
    assert all("db2 has shop (17 MB); db3 has wiki (1 MB)" in find_conflict(name, states) for name in states)


def test_a_node_with_its_own_databases_does_not_join() -> None:
    """A conflict is reported only for the node with its own databases (db3), not for the group's members."""
    states = {"db1": RUNNING, "db2": RUNNING, "db3": IN_USE}
    assert [bool(find_conflict(name, states)) for name in states] == [False, False, True]


def test_data_of_an_old_group_is_set_aside() -> None:
    """db2 has data from an old group, so its data is replaced. db3 merely lags behind, so it keeps its data."""
    lost = NodeState(running=False, data="the data of a database", joined=True)
    lagging = NodeState(running=False, group=GROUP, seqno=3, data="the data of a database", joined=True)
    states = {"db1": RUNNING, "db2": lost, "db3": lagging}
    assert not any(find_conflict(name, states) for name in states)
    assert [replaces_data(name, states, "") for name in states] == [False, True, False]


def test_data_of_another_group_is_set_aside() -> None:
    """The group is the running one, or else that of the node that starts it."""
    other = NodeState(running=False, group="99999999" + GROUP[8:], seqno=3, data="shop (1 MB)", joined=True)
    first = NodeState(running=False, group=GROUP, seqno=9, data="shop (2 MB)", joined=True)
    assert replaces_data("db2", {"db1": RUNNING, "db2": other}, "")
    assert [replaces_data(name, {"db1": first, "db2": other}, "db1") for name in ("db1", "db2")] == [False, True]


def test_data_without_a_group_is_set_aside_if_a_new_group_starts_elsewhere() -> None:
    assert replaces_data("db2", {"db1": IN_USE, "db2": IN_USE}, "db1")
