"""Tests for the automatic assignment of addresses to nodes."""

from ipaddress import IPv4Address, IPv4Network

import pytest

from cluster_cli.render.load import parse
from cluster_cli.topology.addresses import (
    address_on_network,
    cluster_addresses,
    cluster_subnet,
    is_usable,
    lab_subnet,
    separate_addresses,
    traffic_addresses,
    traffic_subnet,
)

LAB = "name: shop\nprovider: podman\n"


def assigned_addresses(text: str) -> dict[str, str]:
    return {name: str(address) for name, address in cluster_addresses(parse(text)).items()}


def test_addresses_are_assigned_in_the_order_of_the_file() -> None:
    text = LAB + "network: {subnet: 10.89.50.0/24}\nnodes: {b: {}, a: {}, c: {address: 10.89.50.12}, d: {}}\n"
    assert assigned_addresses(text) == {
        "b": "10.89.50.11",
        "a": "10.89.50.13",
        "c": "10.89.50.12",
        "d": "10.89.50.14",
    }


def test_a_new_last_node_changes_no_addresses() -> None:
    before = assigned_addresses(LAB + "nodes: {a: {}, b: {}}\n")
    assert assigned_addresses(LAB + "nodes: {a: {}, b: {}, c: {}}\n") | before == assigned_addresses(
        LAB + "nodes: {a: {}, b: {}, c: {}}\n"
    )


def test_virtual_ips_are_not_assigned_to_nodes() -> None:
    text = LAB + (
        "network: {subnet: 10.89.50.0/24}\nnodes: {a: {}, b: {}}\n"
        "load_balancers: {edge: {nodes: [a, b], virtual_ips: [{address: 10.89.50.11}],"
        " frontends: {w: {bind: 80, backend: w}}, backends: {w: {nodes: [a], port: 81}}}}\n"
    )
    assert assigned_addresses(text) == {"a": "10.89.50.12", "b": "10.89.50.13"}


def test_a_small_subnet_begins_after_the_gateway() -> None:
    assert assigned_addresses(LAB + "network: {subnet: 10.89.50.32/27}\nnodes: {a: {}}\n") == {"a": "10.89.50.34"}


def test_a_lab_without_a_subnet_gets_one_from_its_name() -> None:
    topology = parse(LAB + "nodes: {a: {}}\n")
    assert cluster_subnet(topology) == lab_subnet("shop") == IPv4Network("10.89.226.0/24")
    assert lab_subnet("shop") != lab_subnet("shop2")


def test_existing_machines_keep_their_addresses() -> None:
    text = (
        "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nnodes: {a: {address: 10.0.0.5}, b: {address: 192.168.7.9}}\n"
    )
    assert assigned_addresses(text) == {"a": "10.0.0.5", "b": "192.168.7.9"}


@pytest.mark.parametrize(
    ("address", "subnet", "expected"),
    [
        ("10.0.0.0", "10.0.0.0/24", False),
        ("10.0.0.1", "10.0.0.0/24", True),
        ("10.0.0.255", "10.0.0.0/24", False),
        ("10.0.1.1", "10.0.0.0/24", False),
        ("10.0.0.0", "10.0.0.0/31", True),
    ],
)
def test_only_host_addresses_of_a_subnet_are_usable(address: str, subnet: str, expected: bool) -> None:
    assert is_usable(IPv4Address(address), IPv4Network(subnet)) is expected


SEPARATE = (
    LAB + "network: {subnet: 10.89.50.0/24}\n"
    "networks: {management: {subnet: 10.89.51.0/24}, service: {subnet: 10.89.52.0/24, nodes: [b]}}\n"
    "nodes: {a: {addresses: {management: 10.89.51.12}}, b: {}, c: {address: 10.89.50.30}}\n"
)


def test_separate_networks_assign_their_own_addresses() -> None:
    topology = parse(SEPARATE)
    addresses = {name: str(address) for name, address in separate_addresses(topology, "management").items()}
    assert addresses == {"a": "10.89.51.12", "b": "10.89.51.11", "c": "10.89.51.13"}
    assert list(separate_addresses(topology, "service")) == ["b"]
    assert separate_addresses(topology, "storage") == {}


def test_nodes_outside_of_a_network_use_their_main_address() -> None:
    addresses = {name: str(address) for name, address in traffic_addresses(parse(SEPARATE), "service").items()}
    assert addresses == {"a": "10.89.50.11", "b": "10.89.52.11", "c": "10.89.50.30"}


def test_traffic_without_a_separate_network_uses_the_cluster_network() -> None:
    topology = parse(SEPARATE)
    assert traffic_addresses(topology, "storage") == cluster_addresses(topology)
    assert traffic_subnet(topology, "storage") == cluster_subnet(topology)
    assert str(address_on_network(topology, "b", "service")) == "10.89.52.11/24"
    assert address_on_network(topology, "a", "service") is None
