"""Subnets that are already in use are detected and refused."""

from ipaddress import IPv4Network

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.network import network_purpose, parse_routes, refuse_overlap


def test_routes_are_parsed_except_the_default_route():
    text = '[{"dst":"default","dev":"eth0"},{"dst":"10.0.0.0/24","dev":"eth0"},{"dst":"10.9.9.9","dev":"tun0"}]'
    assert parse_routes(text) == {
        "route 10.0.0.0/24 dev eth0": IPv4Network("10.0.0.0/24"),
        "route 10.9.9.9 dev tun0": IPv4Network("10.9.9.9/32"),
    }
    assert parse_routes("") == {}


@pytest.mark.parametrize(
    ("lab", "bridge", "purpose"),
    [
        ("shop", "cluster-shop-ab12", "cluster"),
        ("shop", "cluster-shop-service-ab12", "service"),
        ("x-service", "cluster-x-service-ab12", "cluster"),
        ("x-service", "cluster-x-service-storage-ab12", "storage"),
    ],
)
def test_the_purpose_of_a_network_is_in_its_name(lab, bridge, purpose):
    assert network_purpose(lab, bridge) == purpose


def test_an_overlap_names_the_network_and_the_next_step():
    with pytest.raises(ClusterError) as caught:
        refuse_overlap(IPv4Network("10.0.0.128/25"), {"network other of podman": IPv4Network("10.0.0.0/24")})
    assert caught.value.where == "network other of podman"
    assert "network.subnet" in caught.value.hint


def test_adjacent_subnets_do_not_overlap():
    refuse_overlap(IPv4Network("10.0.1.0/24"), {"x": IPv4Network("10.0.0.0/24")})
