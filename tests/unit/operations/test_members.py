"""Tests for how each kind of service is affected when a node is changed, fails or is removed."""

from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Service
from cluster_cli.operations import nodes_in_use
from cluster_cli.operations.drills import catalogue
from cluster_cli.operations.rolling.removal import needs_handover, removal_refusal
from cluster_cli.operations.status.gather import member_problems
from cluster_cli.operations.upgrade.losses import data_only_on_node
from cluster_cli.operations.upgrade.order import client_effects, order_nodes
from cluster_cli.operations.upgrade.releases import closed_group, describe_data_at_risk
from cluster_cli.operations.upgrade.safety import refuse_needed_node, unhealthy_reasons
from cluster_cli.render import cluster
from cluster_cli.render.load import parse

from .status_document import status_document

TOPOLOGY = parse("""
name: everything
provider: podman
network: {subnet: 10.89.44.0/24}
nodes: {lb1: {}, lb2: {}, web1: {}, web2: {}, db1: {}, db2: {},
        s1: {}, s2: {}, s3: {}, c1: {}, c2: {}, c3: {}, ops: {}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.44.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
web: {shop: {nodes: [web1, web2]}, intern: {nodes: [ops], port: 8080}}
databases: {main: {nodes: [db1, db2], arbiter: c1, through: edge}}
caches: {sessions: {nodes: [s1, s2, s3]}, pages: {engine: memcached, nodes: [web1, web2]}}
coordination: {locks: {nodes: [c1, c2, c3]}}
shares: {files: {nodes: [s1, s2], arbiter: s3, mount: {path: /srv/files, nodes: [web1]}}}
logs: {nodes: [ops]}
monitoring: {nodes: [ops]}
""")
WORKSPACE = cast("Any", SimpleNamespace(topology=TOPOLOGY, inventory=None))


def test_the_order_is_servers_then_data_then_balancers() -> None:
    order = order_nodes(TOPOLOGY, status_document(TOPOLOGY), list(TOPOLOGY.nodes))
    assert order == ["web1", "web2", "ops", "db2", "db1", "s2", "s3", "s1", "c1", "c2", "c3", "lb2", "lb1"]


@pytest.mark.parametrize(
    ("node", "down", "replacing", "why"),
    [
        ("db1", "db2", False, "no other node serves database main: db2 must be healthy first"),
        ("db1", "c1", False, "database main would lose its majority, because c1 is down"),
        ("db1", "db2", True, "no other node has all data of database main"),
        ("s1", "s2", False, "cache sessions would lose its majority, because s2 is down"),
        ("s3", "s2", False, "cache sessions would lose its majority, because s2 is down"),
        ("c2", "c3", False, "coordination service locks would lose its majority, because c3 is down"),
        ("web1", "web2", False, "no other node serves backend shop: web2 must be healthy first"),
        ("lb1", "lb2", False, "no other node serves load balancer edge: lb2 must be healthy first"),
        ("ops", "lb1", True, ""),
        ("lb1", "ops", True, ""),
    ],
)
def test_a_node_that_a_service_needs_is_not_changed(node: str, down: str, replacing: bool, why: str) -> None:
    reason = ""
    try:
        refuse_needed_node(TOPOLOGY, status_document(TOPOLOGY, down), node, replacing=replacing)
    except ClusterError as error:
        reason = error.why
    assert reason == why


def test_the_primary_of_a_cache_keeps_the_replicas_that_it_needs() -> None:
    """The primary cannot be changed while one of its two replicas is down, even if all Sentinels are working.

    If the cache has only one replica, the user is told that changing that replica stops the writes.
    """
    header = "nodes: {s1: {}, s2: {}, s3: {}, c1: {}, c2: {}, c3: {}}\nname: shop\nprovider: podman\n"
    topology = parse(f"{header}caches: {{sessions: {{nodes: [s1, s2, s3], sentinels: [c1, c2, c3]}}}}")
    refuse_needed_node(topology, status_document(topology), "s1", replacing=False)
    with pytest.raises(ClusterError, match="s1 cannot be changed now"):
        refuse_needed_node(topology, status_document(topology, "s3"), "s1", replacing=False)
    topology = parse(f"{header}caches: {{sessions: {{nodes: [s1, s2], sentinels: [c1, c2, c3]}}}}")
    (effect,) = client_effects(topology, status_document(topology), "s2")
    assert effect == "cache `sessions` will refuse writes, because it has too few replicas without s2"


def test_effects_and_losses_are_listed_for_each_node() -> None:
    document = status_document(TOPOLOGY)
    by_node = {
        node: [*client_effects(TOPOLOGY, document, node), *data_only_on_node(TOPOLOGY, node)]
        for node in TOPOLOGY.nodes
    }
    assert {node: texts for node, texts in by_node.items() if texts} == {
        "lb1": ["10.89.44.100 moves to another node, so long-lived connections are closed"],
        "web1": ["cache `pages` will lose its content on web1", "the content of cache `pages` on web1"],
        "web2": ["cache `pages` will lose its content on web2", "the content of cache `pages` on web2"],
        "db1": ["another node takes over the writes to main, and clients reconnect"],
        "s1": ["another node takes over the writes to sessions, and clients reconnect"],
        "ops": [
            "web server intern on ops is interrupted: no load balancer is in front of it",
            "the collected logs of all nodes",
            "the metrics of all nodes",
        ],
    }
    assert not any(describe_data_at_risk(TOPOLOGY, document, node) for node in TOPOLOGY.nodes)


def test_the_nodes_of_a_share_cannot_be_replaced_by_newer_ones_than_debian_12() -> None:
    (share,) = TOPOLOGY.shares.values()
    assert {node for node in TOPOLOGY.nodes if closed_group(TOPOLOGY, node, "bookworm")} == set(share.members)
    assert not any(closed_group(TOPOLOGY, node, "trixie") for node in TOPOLOGY.nodes)


def test_a_primary_is_neither_drained_nor_removed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(nodes_in_use, "gather", lambda *_: status_document(TOPOLOGY))

    def is_refused(check: Any, *args: Any, **options: Any) -> bool:
        try:
            check(*args, **options)
        except ClusterError:
            return True
        return False

    drainable = [
        node for node in TOPOLOGY.nodes if not is_refused(nodes_in_use.refuse_undrainable, TOPOLOGY, [node])
    ]
    assert drainable == ["lb1", "lb2", "web1", "web2", "db1", "db2"]
    for removing in (True, False):
        writers = [
            node
            for node in TOPOLOGY.nodes
            if is_refused(nodes_in_use.refuse_primaries, WORKSPACE, [node], removing=removing)
        ]
        assert writers == ["db1", "s1"]


def test_some_nodes_hand_over_their_services_before_a_lab_deletes_them() -> None:
    assert [node for node in TOPOLOGY.nodes if needs_handover(TOPOLOGY, [node])] == [
        "lb1",
        "lb2",
        "s1",
        "s2",
        "s3",
    ]


@pytest.mark.parametrize(
    ("node", "hint"),
    [
        (
            "db1",
            "add a node without a database to `databases.main.spares`, run `cluster up`, then repeat this command",
        ),
        (
            "c1",
            "replace it in `databases.main.arbiter` with another node, run `cluster up`, then repeat this command",
        ),
        (
            "s3",
            "replace it in `shares.files.arbiter` with another node, run `cluster up`, then repeat this command",
        ),
        (
            "c2",
            "replace it in `coordination.locks.nodes` with another node, run `cluster up`, "
            "then repeat this command",
        ),
        ("web1", "add another node first: cluster node add NAME --like web1"),
    ],
)
def test_a_node_that_the_topology_needs_is_replaced_first(node: str, hint: str) -> None:
    assert removal_refusal(WORKSPACE, [node]).hint == hint


def test_drills_know_how_many_nodes_may_fail() -> None:
    document, targets = status_document(TOPOLOGY), {}
    for drill in catalogue.list_drills(TOPOLOGY):
        target = drill.target
        targets[target.name] = target.nodes, target.tolerated_failures, target.active_node(document)
    assert targets == {
        "coordination/locks": (("c1", "c2", "c3"), 1, "c1"),
        "database/main": (("db1", "db2"), 1, "db1"),
        "cache/sessions": (("s1", "s2", "s3"), 1, "s1"),
        "share/files": (("s1", "s2"), 1, None),
        "web/shop": (("web1", "web2"), 1, None),
        "web/intern": (("ops",), 0, None),
        "load-balancer/edge": (("lb1", "lb2"), 1, "lb1"),
        "virtual-ips/edge": (("lb1", "lb2"), 1, "lb1"),
        "logs/receivers": (("ops",), 1, None),
        "logs/sender": (("lb1",), 1, None),
    }


def test_a_new_service_only_declares_its_members(monkeypatch: pytest.MonkeyPatch) -> None:
    greeter = Service("greeter", "Greet", (), members=lambda _: [Members("greeter", "hello", ("web1", "web2"))])
    monkeypatch.setattr(cluster, "SERVICES", (greeter,))
    healthy, failed = status_document(TOPOLOGY), status_document(TOPOLOGY, "web1")
    refuse_needed_node(TOPOLOGY, healthy, "web2", replacing=False)
    with pytest.raises(ClusterError) as caught:
        refuse_needed_node(TOPOLOGY, failed, "web2", replacing=False)
    assert caught.value.why == "no other node serves greeter hello: web1 must be healthy first"
    assert "it does not serve greeter hello yet" in unhealthy_reasons(TOPOLOGY, failed, "web1")
    assert not list(member_problems(TOPOLOGY, failed, [greeter]))
    (problem,) = member_problems(TOPOLOGY, status_document(TOPOLOGY, "web1", "web2"), [greeter])
    assert "greeter hello: unknown whether enough nodes are healthy" in problem.text
    for node in ("web1", "web2"):
        healthy["nodes"][node]["units"] = {"greeter": "failed"}
    (problem,) = member_problems(TOPOLOGY, healthy, [greeter])
    assert problem.text == "greeter hello: 0 of 2 nodes are healthy; it needs 1"
