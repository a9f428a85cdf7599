"""A node that the cluster needs is neither changed nor replaced."""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.members import Members
from cluster_cli.operations.upgrade.safety import reason_needed, refuse_needed_node, unhealthy_reasons
from cluster_cli.render.load import parse
from tests.paths import ROOT

from .three_tier import TOPOLOGY, document


def refusal_reason(node: str, *down: str) -> str:
    try:
        refuse_needed_node(TOPOLOGY, document(*down), node, replacing=True)
    except ClusterError as error:
        return error.why
    return ""


@pytest.mark.parametrize("node", TOPOLOGY.nodes)
def test_each_node_of_a_healthy_cluster_can_be_replaced(node: str) -> None:
    assert not refusal_reason(node)


@pytest.mark.parametrize("node", ["lb2", "web2", "db2"])
def test_a_dead_node_can_be_replaced(node: str) -> None:
    assert not refusal_reason(node, node)


@pytest.mark.parametrize(
    ("node", "down", "why"),
    [
        ("db1", ["db2", "db3"], "no other node has all data of database main"),
        ("db2", ["db3"], "database main would lose its majority, because db3 is down"),
        ("web1", ["web2"], "no other node serves backend shop: web2 must be healthy first"),
        ("lb1", ["lb2"], "no other node serves load balancer edge: lb2 must be healthy first"),
    ],
)
def test_a_needed_node_cannot_be_replaced(node: str, down: list[str], why: str) -> None:
    assert refusal_reason(node, *down) == why


def test_servers_can_have_other_names_than_their_nodes() -> None:
    """The check for other healthy servers of a backend also works if server names differ from node names.

    They differ in a topology that was imported from an existing setup. A server that is not a node of the cluster
    also counts as a healthy server.
    """
    text = (ROOT / "inventories/three-tier/topology.yml").read_text()
    named = "servers: {app1: {node: web1}, app2: {node: web2}}"
    for servers, expected in [
        (named, "no other node serves backend shop: web2 must be healthy first"),
        (named.replace("}}", "}, app3: {address: 192.0.2.1}}"), ""),
    ]:
        topology = parse(text.replace("nodes: [web1, web2], port: 80}", f"{servers}, port: 80}}"))
        assert list(topology.load_balancers["edge"].backends["shop"].servers)[:2] == ["app1", "app2"]
        state = document("web2")
        rows = {"app1": {"up": True}, "app2": {"up": False}, "app3": {"up": True}}
        state["load_balancers"]["edge"]["backends"]["shop"]["servers"] = rows
        if expected:
            with pytest.raises(ClusterError) as caught:
                refuse_needed_node(topology, state, "web1", replacing=False)
            assert caught.value.why == expected
        else:
            refuse_needed_node(topology, state, "web1", replacing=False)


def test_a_single_copy_can_be_changed_but_not_replaced() -> None:
    single = Members("database", "main", ("db1",), has_replicas=True)
    assert not reason_needed(single, document(), "db1", replacing=False)
    assert (
        reason_needed(single, document(), "db1", replacing=True) == "no other node has all data of database main"
    )


def test_a_change_waits_until_replicas_are_in_sync() -> None:
    share = Members("share", "files", ("db1", "db2"), has_replicas=True, backlog=lambda _: 1)
    assert (
        reason_needed(share, document(), "db1", replacing=False)
        == "the replicas of share files are not yet in sync"
    )


def test_all_services_of_a_changed_node_must_be_healthy() -> None:
    assert list(unhealthy_reasons(TOPOLOGY, document(), "db2")) == []
    pending = list(unhealthy_reasons(TOPOLOGY, document("db2"), "db2"))
    assert pending[:2] == ["it does not answer", "it does not serve database main yet"]
    stopped = document()
    stopped["nodes"]["web1"]["units"]["nginx"] = "failed"
    assert list(unhealthy_reasons(TOPOLOGY, stopped, "web1")) == ["nginx must be running"]
