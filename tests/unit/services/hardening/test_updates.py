"""Security updates are scheduled within the update window, so that redundant nodes take turns."""

from collections import Counter
from itertools import combinations
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from cluster_cli.render.cluster import cluster_of
from cluster_cli.services import SERVICES
from cluster_cli.services.hardening import updates
from cluster_cli.services.hardening.updates import (
    MIN_SLOT_MINUTES,
    MINUTES_PER_DAY,
    Slot,
    time_of_day,
    window_fits_all_slots,
    window_minutes,
)
from cluster_cli.topology.model import Topology

NAMES = [f"n{number}" for number in range(12)]
GROUPS = st.lists(st.lists(st.sampled_from(NAMES), min_size=1, max_size=6, unique=True), max_size=6)


def topology(groups: list[list[str]], **settings: Any) -> Topology:
    """Return a topology with one web service for each group."""
    return Topology.model_validate(
        {
            "name": "shop",
            "nodes": {name: {"address": f"10.0.0.{10 + number}"} for number, name in enumerate(NAMES)},
            "web": {f"w{number}": {"nodes": group, "port": 8000 + number} for number, group in enumerate(groups)},
            "hardening": {"updates": settings},
        }
    )


def turns(cluster: Topology) -> dict[str, int]:
    return updates.slot_numbers(cluster, SERVICES)


def slots(cluster: Topology) -> dict[str, Slot]:
    return updates.slots(cluster, SERVICES)


def overlaps(one: Slot, other: Slot) -> bool:
    return one.begin < other.end and other.begin < one.end


@given(groups=GROUPS, span=st.integers(180, MINUTES_PER_DAY))
def test_redundant_nodes_are_never_updated_at_once(groups: list[list[str]], span: int) -> None:
    cluster = topology(groups, span=f"{span}m")
    by_node = slots(cluster)
    assert by_node.keys() == cluster.nodes.keys()
    for group in (members.nodes for members in cluster_of(cluster).members()):
        assert [pair for pair in combinations(group, 2) if overlaps(by_node[pair[0]], by_node[pair[1]])] == []


@given(groups=GROUPS, span=st.integers(15, MINUTES_PER_DAY))
def test_every_slot_is_in_the_window_and_leaves_time_for_a_reboot(groups: list[list[str]], span: int) -> None:
    for slot in slots(topology(groups, span=f"{span}m")).values():
        assert 0 <= slot.begin < slot.end <= span
        if slot.length > 1:  # validation refuses windows that give shorter slots
            assert 0 < slot.update_minutes < slot.length


@given(groups=GROUPS, span=st.integers(15, MINUTES_PER_DAY))
def test_a_valid_window_gives_every_node_enough_time(groups: list[list[str]], span: int) -> None:
    cluster = topology(groups, span=f"{span}m")
    fits = all(slot.length >= MIN_SLOT_MINUTES for slot in slots(cluster).values())
    assert fits is (list(window_fits_all_slots(cluster_of(cluster))) == [])


def test_independent_nodes_update_at_the_same_time() -> None:
    assert set(turns(topology([])).values()) == {0}


def test_turns_follow_the_order_of_the_file() -> None:
    assert list(turns(topology([["n0", "n1", "n2"], ["n3", "n4"]])).values())[:5] == [0, 1, 2, 0, 1]


def test_balancers_backends_and_time_servers_are_redundant_too() -> None:
    cluster = Topology.model_validate(
        {
            "name": "shop",
            "nodes": {name: {"address": f"10.0.0.{10 + number}"} for number, name in enumerate(NAMES)},
            "time": {"servers": ["n0", "n4"]},
            "load_balancers": {
                "edge": {
                    "nodes": ["n0", "n1"],
                    "frontends": {"shop": {"bind": 80, "backend": "shop"}},
                    "backends": {"shop": {"nodes": ["n2", "n3"], "port": 80}},
                }
            },
        }
    )
    by_node = turns(cluster)
    assert all(by_node[one] != by_node[other] for one, other in (("n0", "n1"), ("n2", "n3"), ("n0", "n4")))


def test_update_times_continue_after_midnight() -> None:
    cluster = topology([["n0", "n1"]], start="23:00", span="4h")
    assert window_minutes(cluster) == 240
    assert [time_of_day(cluster, slot.begin) for slot in list(slots(cluster).values())[:2]] == ["23:00", "01:00"]


def test_too_short_a_window_is_reported_with_the_required_length() -> None:
    problem = next(window_fits_all_slots(cluster_of(topology([["n0", "n1", "n2"]], span="30m"))))
    assert "45" in problem.message
    assert problem.hint == "set `span: 45m` or more"


@pytest.mark.parametrize("number", [17, 40, 200])
def test_any_number_of_web_servers_fits_the_default_window(number: int) -> None:
    """Even a large pool fits the default window, and at most a quarter of its servers are updated at once."""
    names = [f"web{index}" for index in range(number)]
    cluster = Topology.model_validate(
        {
            "name": "shop",
            "nodes": {name: {"address": f"10.0.0.{index + 1}"} for index, name in enumerate(names)},
            "web": {"shop": {"nodes": names}},
        }
    )
    assert list(window_fits_all_slots(cluster_of(cluster))) == []
    assert max(Counter(turns(cluster).values()).values()) <= number / 4


def test_databases_are_updated_one_at_a_time() -> None:
    """At most one node of a database is down at a time, even with a short window."""
    names = [f"db{index}" for index in range(9)]
    cluster = Topology.model_validate(
        {
            "name": "shop",
            "nodes": {name: {"address": f"10.0.0.{index + 1}"} for index, name in enumerate(names)},
            "databases": {"main": {"engine": "mariadb", "nodes": names}},
            "hardening": {"updates": {"span": "1h"}},
        }
    )
    assert sorted(turns(cluster).values()) == list(range(9))


def test_a_short_window_is_valid_without_updates() -> None:
    assert list(window_fits_all_slots(cluster_of(topology([["n0", "n1"]], span="15m", enabled=False)))) == []
