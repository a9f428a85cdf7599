"""Security updates are scheduled within the update window, so that redundant nodes take turns."""

from collections import Counter
from itertools import combinations
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from cluster_cli.contract import turns as updates
from cluster_cli.contract.peers import turn_vars
from cluster_cli.contract.turns import MIN_SLOT_MINUTES, MINUTES_PER_DAY, Slot, time_of_day, window_minutes
from cluster_cli.render.cluster import cluster_of
from cluster_cli.services import SERVICES
from cluster_cli.services.hardening.updates import window_fits_all_slots
from cluster_cli.topology.model import Topology

NAMES = [f"n{number}" for number in range(12)]
NODES = [f"s{number}" for number in range(130)]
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


def large(sections: dict[str, Any], size: int, sites: int = 1) -> Topology:
    """Return a topology with these sections, and with the first `size` of NODES spread over the sites."""
    nodes = {
        name: {"address": f"10.0.0.{number + 1}", "site": f"site{number % sites}"}
        for number, name in enumerate(NODES[:size])
    }
    return Topology.model_validate({"name": "shop", "nodes": nodes, **sections})


def turns(cluster: Topology) -> dict[str, int]:
    return updates.slot_numbers(cluster, SERVICES)


def slots(cluster: Topology) -> dict[str, Slot]:
    return updates.slots(cluster, SERVICES)


def overlaps(one: Slot, other: Slot) -> bool:
    return one.night == other.night and one.begin < other.end and other.begin < one.end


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
        assert 0 < slot.update_minutes < slot.length


@given(groups=GROUPS, span=st.integers(15, MINUTES_PER_DAY))
def test_any_window_gives_every_node_enough_time(groups: list[list[str]], span: int) -> None:
    assert all(slot.length >= MIN_SLOT_MINUTES for slot in slots(topology(groups, span=f"{span}m")).values())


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


def test_a_short_window_spreads_the_turns_over_several_nights() -> None:
    by_node = slots(topology([["n0", "n1", "n2"]], span="30m"))
    assert [by_node[name] for name in NAMES[:3]] == [Slot(0, 15, 0, 2), Slot(15, 15, 0, 2), Slot(0, 15, 1, 2)]


def test_turns_that_take_more_than_a_week_are_reported_with_the_required_length() -> None:
    problem = next(window_fits_all_slots(cluster_of(large({"ceph": {"monitors": NODES[:3], "osds": NODES}}, 130))))
    assert "130 turns" in problem.message
    assert problem.hint == "set `span: 285m` or more"


@pytest.mark.parametrize("size", [17, 20, 21, 43])
@pytest.mark.parametrize("sites", [1, 3])
@pytest.mark.parametrize("kind", ["ceph", "hadoop"])
def test_a_slot_has_nodes_of_one_site_and_no_more_than_a_service_tolerates(
    kind: str, sites: int, size: int
) -> None:
    sections = {
        "ceph": {"monitors": NODES[:3], "osds": NODES[:size]},
        "hadoop": {
            "namenodes": NODES[:2],
            "datanodes": NODES[:size],
            "journalnodes": NODES[:3],
            "coordination": "zk",
        },
    }
    cluster = large({kind: sections[kind]}, size, sites)
    by_node = slots(cluster)
    assert list(window_fits_all_slots(cluster_of(cluster))) == []
    for group in cluster_of(cluster).members():
        for node in group.nodes:
            together = [other for other in group.nodes if overlaps(by_node[node], by_node[other])]
            assert len(together) <= max(1, group.tolerated_failures)
            assert len({cluster.nodes[other].site for other in together}) == 1
            asked = turn_vars(cluster_of(cluster), node, ())["groups"]
            required = {peer for row in asked if not row["may_be_down"] for peer in row["peers"]}
            assert required >= set(group.nodes) - set(together)


def test_a_large_pool_updates_although_a_few_nodes_are_down() -> None:
    cluster = large({"web": {"shop": {"nodes": NODES}}}, len(NODES))
    (group,) = turn_vars(cluster_of(cluster), NODES[0], ())["groups"]
    assert (len(group["peers"]), group["may_be_down"]) == (16, 4)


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
    sections = {"ceph": {"monitors": NODES[:3], "osds": NODES}, "hardening": {"updates": {"enabled": False}}}
    assert list(window_fits_all_slots(cluster_of(large(sections, 130)))) == []
