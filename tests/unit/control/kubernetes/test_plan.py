"""What a run does with Kubernetes, and how long it waits."""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.kubernetes import plan
from cluster_cli.control.kubernetes.objects import drain

CONTROL_PLANE = ["a", "b", "c"]
SETTINGS = {"control_plane": CONTROL_PLANE, "version": "1.34.3", "upgrade": False}


def states(**versions: str) -> dict:
    """A node with a version has joined."""
    return {node: {"joined": bool(version), "version": version} for node, version in versions.items()}


def test_a_cluster_is_created_only_if_the_whole_control_plane_is_known_to_be_empty() -> None:
    assert plan.beginning(states(a="", b="", c="", w=""), CONTROL_PLANE, "") == "create"
    assert plan.beginning(states(a="", b=""), CONTROL_PLANE, "") == "runs"
    assert plan.beginning(states(a="", b=""), CONTROL_PLANE, "empty") == "runs"
    assert plan.beginning(states(a="", b="", c="1.33.4"), CONTROL_PLANE, "empty") == "runs"


def test_a_lost_control_plane_is_not_replaced_by_an_empty_one_without_consent() -> None:
    lost = states(a="", b="", c="", w="1.33.4")
    with pytest.raises(ClusterError, match="w had joined") as refusal:
        plan.beginning(lost, CONTROL_PLANE, "")
    assert "cluster restore kubernetes" in refusal.value.hint
    assert plan.beginning(lost, CONTROL_PLANE, "empty") == "create"
    assert plan.beginning(lost, CONTROL_PLANE, "restore") == "wait"
    with pytest.raises(ClusterError, match="but it has backups"):
        plan.beginning(states(a="", b="", c=""), CONTROL_PLANE, "lost")


def test_a_node_with_data_acts_before_an_empty_first_node() -> None:
    assert plan.acting_node(states(a="", b="1.33.4", c="1.33.4"), CONTROL_PLANE) == "b"
    assert plan.acting_node(states(w="1.33.4"), CONTROL_PLANE) == ""


def test_only_an_upgrade_changes_a_version_and_a_new_node_gets_the_oldest_of_the_control_plane() -> None:
    mixed = states(a="1.34.3", b="1.33.10", c="1.33.4", w="")
    assert [plan.version_of(node, mixed, SETTINGS) for node in "abw"] == ["1.34.3", "1.33.10", "1.33.4"]
    assert plan.version_of("b", mixed, SETTINGS | {"upgrade": True}) == "1.34.3"
    assert plan.version_of("a", states(a="", b="", c=""), SETTINGS) == "1.34.3"


def test_a_drain_goes_on_while_pods_leave_and_names_the_budget_that_stops_it() -> None:
    answers = iter([["x", "y"], ["y"], []])
    drain(lambda *_, **__: {"left": next(answers), "budget": True}, print, "w", 0.5)
    with pytest.raises(ClusterError, match=r"still on w: shop/y, \(a disruption budget") as refusal:
        drain(lambda *_, **__: {"left": ["shop/y"], "budget": True}, print, "w", 0.5)
    assert "cluster node undrain w" in refusal.value.hint
