"""Within a service, nodes that accept writes or hold a virtual IP are upgraded last."""

from cluster_cli.operations.upgrade.order import client_effects, order_nodes
from cluster_cli.render.load import parse
from tests.unit.operations.status_document import status_document

from .three_tier import ADDRESS, TOPOLOGY, document


def test_the_primary_and_the_holder_of_the_virtual_ip_are_last() -> None:
    order = order_nodes(TOPOLOGY, document(), list(TOPOLOGY.nodes))
    assert order == ["web1", "web2", "db2", "db3", "db1", "lb2", "lb1"]


def test_effects_on_clients_are_listed() -> None:
    state = document()
    assert list(client_effects(TOPOLOGY, state, "web1")) == []
    assert list(client_effects(TOPOLOGY, state, "db1")) == [
        "another node takes over the writes to main, and clients reconnect"
    ]
    assert list(client_effects(TOPOLOGY, state, "lb1")) == [
        f"{ADDRESS} moves to another node, so long-lived connections are closed"
    ]


def test_clients_of_a_single_node_are_interrupted() -> None:
    """Clients that connect directly to a node are listed as affected, because no other node takes over."""
    topology = parse("""\
name: plain
provider: podman
nodes: {lb1: {}, lb2: {}, web1: {}, web2: {}}
web: {shop: {nodes: [web1, web2]}, intern: {nodes: [web1, web2], port: 8080}}
caches: {pages: {engine: memcached, nodes: [web1, web2]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
""")
    document = status_document(topology)
    assert list(client_effects(topology, document, "web1")) == [
        "cache `pages` will lose its content on web1",
        "web server intern on web1 is interrupted: no load balancer is in front of it",
    ]
    (effect,) = client_effects(topology, document, "lb1")
    assert (
        effect == "clients of load balancer edge on lb1 must use another node: the load balancer has no virtual IP"
    )
