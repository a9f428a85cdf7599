"""A new node gets the services and settings of a similar node, except for machine-specific settings."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.render.node_edits.adding import add
from cluster_cli.render.node_edits.removing import remove

SHOP = """\
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  web1: {address: 10.0.0.21}
  web3: # the last one
    address: 10.0.0.23
    site: dc1
    drained: true
    ssh: {host: 192.0.2.7, port: 2222}

  # tools
  ops1: {address: 10.0.0.31, ssh: {host_key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEexample}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends:
      shop:
        nodes: [web1, web3] # in turn
        port: 80
web:
  shop:
    nodes:
      - web1
      - web3 # big
time: {servers: [ops1]}
"""
RANGE = """\
name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes: {"web[1:3]": {address: 10.89.1.21, site: a}, b: {}}
web: {shop: {nodes: ["web[1:3]"]}}
"""


def test_a_node_is_added_after_a_similar_one() -> None:
    after = add(SHOP, "web4", "web3", {"address": "10.0.0.24"}, at_end=False)
    new = "  web4:\n    address: 10.0.0.24\n    site: dc1\n    ssh: {port: 2222}\n\n  # tools\n"
    assert new in after
    assert "nodes: [web1, web3, web4] # in turn" in after
    assert "      - web3 # big\n      - web4\n" in after
    node = parse(after).nodes["web4"]
    assert (node.site, node.drained, node.ssh.host, node.ssh.port) == ("dc1", False, None, 2222)
    assert remove(after, "web4") == SHOP


def test_machine_specific_settings_are_not_copied() -> None:
    after = add(SHOP, "ops2", "ops1", {"address": "10.0.0.32", "site": "dc2"}, at_end=False)
    assert "  ops2: {address: 10.0.0.32, site: dc2}\n" in after
    assert "time: {servers: [ops1, ops2]}" in after


def test_a_node_without_a_similar_node_gets_no_services() -> None:
    after = add(SHOP, "new1", None, {"address": "10.0.0.40"}, at_end=False)
    assert after.count("new1") == 1
    assert "new1" in parse(after).nodes


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, '{"web[1:4]": {address: 10.89.1.21, site: a}, b: {}}'),
        ({"address": "10.89.1.24"}, '{"web[1:4]": {address: 10.89.1.21, site: a}, b: {}}'),
        (
            {"address": "10.89.1.99"},
            '{"web[1:3]": {address: 10.89.1.21, site: a}, web4: {address: 10.89.1.99, site: a}, b: {}}',
        ),
    ],
)
def test_a_range_is_extended_if_the_new_node_fits_into_it(settings: dict[str, str], expected: str) -> None:
    after = add(RANGE, "web4", "web2", settings, at_end=False)
    assert f"nodes: {expected}\n" in after
    assert 'web: {shop: {nodes: ["web[1:4]"]}}' in after
    assert set(parse(after).nodes) == {"web1", "web2", "web3", "web4", "b"}


def test_a_name_that_does_not_continue_the_range_gets_its_own_entry() -> None:
    after = add(RANGE, "api1", "web3", {}, at_end=True)
    assert "b: {}, api1: {site: a}}" in after
    assert 'nodes: ["web[1:3]", api1]' in after


def test_entries_of_maps_keyed_by_node_are_copied() -> None:
    text = "name: s\nprovider: podman\nnodes: {d1: {}, d2: {}, s1: {}}\ndatabases:\n  m:\n    mode: replication\n"
    text += "    nodes: [d1, d2]\n    standby:\n      s1: 1h # late\n"
    assert "      s1: 1h # late\n      s2: 1h\n" in add(text, "s2", "s1", {}, at_end=True)
