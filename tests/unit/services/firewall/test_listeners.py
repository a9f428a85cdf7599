"""The firewall rules for the ports of each node are derived from the topology."""

from ipaddress import IPv4Network

import pytest

from cluster_cli.render.applications import application_backends, is_managed
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.services.firewall.variables import firewall_vars, rules
from cluster_cli.topology.addresses import LOOPBACK

LAB = "name: shop\nprovider: podman\nnetwork: {subnet: 10.89.50.0/24}\n"
EXISTING = "name: shop\nnetwork: {subnet: 10.0.0.0/24}\n"
PAIR = """
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.50.100}]
    frontends: {shop: {bind: 80, backend: shop, address: 10.89.50.100}}
    backends: {shop: {nodes: [web1], port: 80}}
web: {shop: {nodes: [web1]}}
"""
NODES = "nodes: {lb1: {}, lb2: {}, web1: {}}\n"


def sources(text: str, node: str, rule: str) -> list[str]:
    """Return the sources of a node's rule."""
    by_name = {row["name"]: row for row in rules(cluster_of(parse(text)), node)}
    assert rule in by_name, sorted(by_name)
    return list(by_name[rule]["sources"])


def test_ssh_of_a_lab_is_open_to_its_host_and_nodes() -> None:
    assert sources(LAB + NODES, "web1", "tcp_22") == ["10.89.50.1/32", "10.89.50.11/32", "10.89.50.12/31"]


def test_ssh_is_open_to_the_network_or_to_named_operators() -> None:
    nodes = "nodes: {a: {address: 10.0.0.5}}\n"
    assert sources(EXISTING + nodes, "a", "tcp_22") == ["10.0.0.0/24"]
    named = f"{EXISTING}{nodes}firewall: {{operators: [192.0.2.0/28]}}\n"
    assert sources(named, "a", "tcp_22") == ["10.0.0.5/32", "192.0.2.0/28"]


def test_only_ssh_has_a_connection_limit() -> None:
    by_name = {item["name"]: item["limited"] for item in rules(cluster_of(parse(LAB + NODES + PAIR)), "lb1")}
    assert {name for name, limited in by_name.items() if limited} == {"tcp_22"}


def test_a_web_server_behind_load_balancers_is_open_to_them_and_operators() -> None:
    assert sources(LAB + NODES + PAIR, "web1", "tcp_80") == ["10.89.50.1/32", "10.89.50.11/32", "10.89.50.12/32"]


def test_a_web_server_without_a_load_balancer_is_open_to_all() -> None:
    assert sources(f"{LAB}{NODES}web: {{shop: {{nodes: [web1]}}}}\n", "web1", "tcp_80") == ["0.0.0.0/0"]


def test_a_web_server_is_open_to_web_servers_that_forward_to_it() -> None:
    text = f"{LAB}{NODES}firewall: {{clients: [198.51.100.0/24]}}\nweb:\n"
    text += (
        "  shop: {nodes: [lb1], upstream: 'http://web1.shop.internal:8080'}\n  app: {nodes: [web1], port: 8080}\n"
    )
    assert "10.89.50.11/32" in sources(text, "web1", "tcp_8080")


@pytest.mark.parametrize("url", ["http://web1:99999", "http://web1:0", "http://[", "http://elsewhere"])
def test_an_upstream_outside_the_cluster_opens_no_port(url: str) -> None:
    text = f"{LAB}{NODES}web: {{shop: {{nodes: [lb1], upstream: '{url}'}}}}\n"
    assert [item["name"] for item in rules(cluster_of(parse(text)), "web1")] == ["tcp_22"]


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
def test_the_port_of_an_application_on_the_same_node_is_declared_and_stays_closed(host: str) -> None:
    """Even if the application listens on all addresses, the firewall blocks its port."""
    topology = parse(f"{LAB}{NODES}web: {{shop: {{nodes: [web1], upstream: 'http://{host}:3000'}}}}\n")
    (listener,) = [item for item in cluster_of(topology).listeners() if item.port == 3000]
    assert (listener.node, listener.is_managed) == ("web1", False)
    assert "tcp_3000" not in {item["name"] for item in rules(cluster_of(topology), "web1")}


def test_an_application_on_another_node_is_open_to_the_web_servers() -> None:
    """`upstream: http://web1:3000` opens that port of web1 to the nodes of the web service."""
    text = f"{LAB}{NODES}web: {{shop: {{nodes: [lb1], upstream: 'http://web1:3000'}}}}\n"
    assert sources(text, "web1", "tcp_3000") == ["10.89.50.11/32"]


def test_an_upstream_is_managed_only_if_it_is_a_service_of_the_cluster() -> None:
    """An upstream counts as managed if `cluster` runs a service on its port. Otherwise it is a user's application.

    The verification fails if a managed upstream is down. If an application is down, that is only reported.
    """
    topology = parse(LAB + NODES + "web: {shop: {nodes: [web1], port: 8080}}\n")
    assert is_managed(topology, "http://web1:8080")
    assert not is_managed(topology, "http://web1:3000")


def test_backends_of_applications_are_found() -> None:
    """A backend is recognised as depending on a user's application in two cases.

    Either no service of the cluster listens on the backend's port, or a web server forwards the backend's health
    check to its upstream.
    """
    upstream = "web: {shop: {nodes: [web1], upstream: 'http://127.0.0.1:3000'}}\n"
    plain = LAB + NODES + PAIR.replace("web: {shop: {nodes: [web1]}}\n", upstream)
    checked = plain.replace("port: 80}}", "port: 80, check: {path: /api}}}")
    foreign = plain.replace(upstream, "")
    assert application_backends(parse(plain)) == set()
    assert application_backends(parse(checked)) == application_backends(parse(foreign)) == {"shop"}


def test_an_external_backend_is_open_to_its_load_balancers() -> None:
    text = (LAB + NODES + PAIR).replace("web: {shop: {nodes: [web1]}}\n", "")
    assert sources(text, "web1", "tcp_80") == ["10.89.50.11/32", "10.89.50.12/32"]
    assert not any(
        item.is_managed for item in cluster_of(parse(text)).listeners() if item.node == "web1" and item.port == 80
    )


def test_a_frontend_on_a_virtual_ip_is_open_only_there() -> None:
    by_name = {item["name"]: item["addresses"] for item in rules(cluster_of(parse(LAB + NODES + PAIR)), "lb2")}
    assert by_name["tcp_80_10.89.50.100"] == ["10.89.50.100"]
    assert "tcp_80" not in by_name


def test_only_peers_can_send_vrrp_advertisements() -> None:
    by_name = {item["name"]: item for item in rules(cluster_of(parse(LAB + NODES + PAIR)), "lb2")}
    assert by_name["vrrp"]["sources"] == ["10.89.50.11/32"]
    assert by_name["vrrp"]["addresses"] == ["10.89.50.12", "224.0.0.18"]
    assert "vrrp" not in {item["name"] for item in rules(cluster_of(parse(LAB + NODES + PAIR)), "web1")}


def test_loopback_listeners_need_no_rule() -> None:
    text = LAB + NODES + PAIR.replace("port: 80}}", "port: 80, sticky: source}}")
    local = {
        item.port
        for item in cluster_of(parse(text)).listeners()
        if item.node == "lb1" and item.address == LOOPBACK
    }
    assert local == {8404, 10024}
    assert not {item["port"] for item in rules(cluster_of(parse(text)), "lb1")} & {10024}


def test_additional_ports_are_merged() -> None:
    text = f"{LAB}{NODES}firewall:\n  open:\n    - {{port: 53, protocol: udp}}\n"
    text += "    - {port: 9000, sources: [10.0.0.0/9, 10.128.0.0/9], nodes: [web1]}\n"
    assert sources(text, "web1", "tcp_9000") == ["10.0.0.0/8"]
    assert sources(text, "lb1", "udp_53") == [str(IPv4Network("0.0.0.0/0"))]
    assert "tcp_9000" not in {item["name"] for item in rules(cluster_of(parse(text)), "lb1")}


@pytest.mark.parametrize(
    ("mode", "node", "addresses"),
    [("replication", "a", ["10.0.0.2", "10.0.0.3"]), ("replication", "d", []), ("galera", "a", [])],
)
def test_only_nodes_with_replication_reset_stale_connections(mode: str, node: str, addresses: list[str]) -> None:
    nodes = ", ".join(f"{name}: {{address: 10.0.0.{number}}}" for number, name in enumerate("abcd", 1))
    topology = parse(f"{EXISTING}nodes: {{{nodes}}}\ndatabases: {{main: {{mode: {mode}, nodes: [a, b, c]}}}}\n")
    resets = firewall_vars(cluster_of(topology), node).get("firewall_resets", [])
    assert resets == [{"address": address, "port": 3306} for address in addresses]


def test_a_disabled_firewall_has_no_rules() -> None:
    topology = parse(f"{LAB}{NODES}firewall: {{enabled: false}}\n")
    assert firewall_vars(cluster_of(topology), "web1")["firewall_rules"] == []
    assert firewall_vars(cluster_of(topology), "web1")["firewall_enabled"] is False
