"""Choosing the node that starts a MySQL group. All nodes must respond, and one must have all transactions."""

from hypothesis import given
from hypothesis import strategies as st

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.group_replication_plan import (
    NodeState,
    Plan,
    copy_receivers,
    extra_transactions,
    plan_bootstrap,
)

MEMBERS = ["db1", "db2", "db3"]
GROUP, OTHER = "11111111-2222-3333-4444-555555555555", "99999999-2222-3333-4444-555555555555"
NEW = NodeState("OFFLINE", new=True)


def stopped(gtids: str) -> NodeState:
    return NodeState("OFFLINE", has=gtids)


def up_to(number: int) -> NodeState:
    return stopped(f"{GROUP}:1-{number}")


def test_a_new_group_starts_on_the_first_node() -> None:
    assert plan_bootstrap(dict.fromkeys(MEMBERS, NEW), MEMBERS) == Plan(first="db1")


def test_a_running_group_is_not_started_again() -> None:
    assert (
        plan_bootstrap({"db2": NodeState("ONLINE", live=True, has=f"{GROUP}:1-9"), "db3": up_to(12)}, MEMBERS)
        == Plan()
    )


def test_a_group_starts_on_its_most_advanced_node() -> None:
    assert plan_bootstrap({"db1": up_to(7), "db2": up_to(12), "db3": up_to(12)}, MEMBERS).first == "db2"


def test_a_new_node_does_not_prevent_the_start() -> None:
    assert plan_bootstrap({"db1": NEW, "db2": up_to(3), "db3": up_to(1)}, MEMBERS).first == "db2"


def test_a_node_with_existing_databases_starts_the_group_only_if_no_other_node_has_data() -> None:
    """Existing databases were written without GTIDs, so the data of two nodes cannot be compared."""
    foreign = NodeState("OFFLINE", foreign=True)
    assert plan_bootstrap({"db1": NEW, "db2": foreign, "db3": NEW}, MEMBERS).first == "db2"
    assert (
        "db2 and db3 have databases"
        in plan_bootstrap({"db1": NEW, "db2": foreign, "db3": foreign}, MEMBERS).refused
    )
    assert "db2 has databases" in plan_bootstrap({"db1": up_to(7), "db2": foreign, "db3": NEW}, MEMBERS).refused


def test_an_unreachable_node_prevents_the_start() -> None:
    result = plan_bootstrap({"db1": up_to(7), "db3": up_to(12)}, MEMBERS)
    assert result.first == ""
    assert "db2 did not respond" in result.refused
    assert f"db3 has {GROUP}:1-12" in result.refused
    assert "cluster recover" in result.refused


def test_diverged_nodes_prevent_the_start() -> None:
    states = {"db1": stopped(f"{GROUP}:1-7, {OTHER}:1"), "db2": up_to(8), "db3": up_to(7)}
    result = plan_bootstrap(states, MEMBERS)
    assert result.first == ""
    assert f"db1 lacks {GROUP}:8" in result.refused
    assert f"db2 lacks {OTHER}:1" in result.refused


def test_transactions_that_only_one_node_has_are_found() -> None:
    alive = NodeState("ONLINE", live=True, has=f"{GROUP}:1-9")
    diverged = stopped(f"{GROUP}:1-4, {OTHER}:1-2")
    states = {"db1": alive, "db2": diverged, "db3": NEW}
    assert str(extra_transactions(diverged, states)) == f"{OTHER}:1-2"
    assert not extra_transactions(up_to(9), states).parts
    assert not extra_transactions(NEW, states).parts


SETS = st.sets(st.integers(1, 6)).map(lambda found: ", ".join(f"{GROUP}:{number}" for number in sorted(found)))


@given(st.dictionaries(st.sampled_from(MEMBERS), SETS, min_size=1))
def test_the_first_node_has_all_transactions(sets: dict[str, str]) -> None:
    states = {name: stopped(gtids) for name, gtids in sets.items()}
    result = plan_bootstrap(states, MEMBERS)
    if result.first:
        assert set(sets) == set(MEMBERS)
        assert all(state.transactions <= states[result.first].transactions for state in states.values())
    else:
        diverged = not any(all(b.transactions <= a.transactions for b in states.values()) for a in states.values())
        assert set(sets) != set(MEMBERS) or diverged


def test_nodes_without_data_receive_copies_in_order() -> None:
    """Each empty node gets a copy of the data. If all nodes are empty, there is nothing to copy."""
    states = {"db1": NEW, "db2": up_to(3), "db3": NEW}
    assert copy_receivers(states, Plan(first="db2"), MEMBERS) == ["db1", "db3"]
    assert copy_receivers({"db2": NodeState("ONLINE", live=True), "db3": NEW}, Plan(), MEMBERS) == ["db3"]
    assert copy_receivers(dict.fromkeys(MEMBERS, NEW), Plan(first="db1"), MEMBERS) == []
