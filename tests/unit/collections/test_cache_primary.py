"""Choosing the primary from which the new nodes of a cache replicate."""

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.cache_primary import (
    UnknownPrimaryError,
    choose_primary,
)

SERVERS = {"c1": "10.0.0.11", "c2": "10.0.0.12", "c3": "10.0.0.13"}
NEW = {"primary": "", "used": False}


def test_new_nodes_follow_the_current_primary() -> None:
    states = {"c1": NEW, "c2": {"primary": "10.0.0.13", "used": True}}
    assert choose_primary(states, SERVERS) == "10.0.0.13"


def test_any_node_can_be_the_first_primary_if_all_are_new() -> None:
    assert choose_primary(dict.fromkeys(SERVERS, NEW), SERVERS) in SERVERS.values()


def test_a_node_with_data_becomes_the_first_primary() -> None:
    states = {"c1": NEW, "c2": {"primary": "", "used": True}}
    assert choose_primary(states, SERVERS) == SERVERS["c2"]


def test_no_primary_is_chosen_while_a_missing_node_could_have_the_data() -> None:
    with pytest.raises(UnknownPrimaryError, match="c3 did not take part in this run"):
        choose_primary({"c1": NEW, "c2": NEW}, SERVERS)
