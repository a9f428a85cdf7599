"""Removing a node deletes it from all parts of a topology. Comments and formatting are kept."""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.load import parse
from cluster_cli.render.node_edits.removing import remove, remove_services
from cluster_cli.topology.references import node_references

SHOP = """\
x-pool: &pool [web1, web2, web3] # the web tier
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  lb2: {address: 10.0.0.12}
  lb3: {address: 10.0.0.13} # in the other room
  web1: {address: 10.0.0.21}
  web2: {address: 10.0.0.22}
  # the new one
  web3:
    address: 10.0.0.23
    weight: 2 # bigger

  # databases
  db[1:5]: {address: 10.0.0.31, site: rack1} # in a row
load_balancers:
  edge:
    nodes:
      - lb1 # first
      - lb2
      - lb3
    virtual_ips:
      - {address: 10.0.0.100, prefer: lb3}
      - prefer: lb3
        address: 10.0.0.101
    frontends: {shop: {bind: 80, backend: shop}, api: {bind: 81, backend: api}}
    backends:
      shop: {nodes: *pool, port: 80, backup: [web3]}
      api:
        port: 81
        servers:
          one: {node: web2}
          two: {node: web3, weight: 5}
web: {shop: {nodes: *pool}}
databases:
  main: {nodes: ["db[1:5]"]}
firewall:
  open:
    - {port: 9000, nodes: [web3]}
"""


def test_a_node_is_removed_everywhere() -> None:
    after = remove(SHOP, "web3")
    topology = parse(after)
    assert "web3" not in after
    assert "&pool [web1, web2] # the web tier" in after
    assert "  # the new one\n\n  # databases\n" in after  # comments on their own lines stay
    assert topology.load_balancers["edge"].backends["api"].server_names == ("one",)
    assert topology.load_balancers["edge"].backends["shop"].backup == ()
    assert "firewall" not in after  # a rule without `nodes` would open the port on all nodes


def test_a_virtual_ip_no_longer_prefers_a_removed_node() -> None:
    after = remove(SHOP, "lb3")
    assert [str(vip.address) for vip in parse(after).load_balancers["edge"].virtual_ips if not vip.prefer]
    assert "- {address: 10.0.0.100}\n      - address: 10.0.0.101\n" in after
    assert "      - lb1 # first\n      - lb2\n    virtual_ips" in after


def test_a_range_is_split_and_the_others_keep_their_addresses() -> None:
    after = remove(remove(SHOP, "db2"), "db4")
    names = {f"db{number}": f"10.0.0.3{number}" for number in (1, 3, 5)}
    nodes = parse(after).nodes
    assert {name: str(nodes[name].address) for name in nodes if name.startswith("db")} == names
    assert nodes["db5"].site == "rack1"
    assert "  db5: {address: 10.0.0.35, site: rack1} # in a row\n" in after
    assert "nodes: [db1, db3, db5]" in after
    long_range = "name: shop\nprovider: podman\nnodes:\n  n[1:9]: {address: 10.89.1.11, weight: 2}\n  b: {}\n"
    assert "  n[1:4]: {address: 10.89.1.11, weight: 2}\n  n[6:9]: {address: 10.89.1.16, weight: 2}\n" in remove(
        long_range, "n5"
    )


def test_ranges_in_settings_are_split_too() -> None:
    text = 'nodes:\n  web[1:5]: {address: 10.0.0.21, ssh: {host: "192.0.2.1:[2201:2205]"}}\n'
    after = remove(text, "web2")
    assert 'web1: {address: 10.0.0.21, ssh: {host: "192.0.2.1:2201"}}' in after
    assert 'web[3:5]: {address: 10.0.0.23, ssh: {host: "192.0.2.1:[2203:2205]"}}' in after


def test_the_only_node_of_a_service_cannot_be_removed() -> None:
    text = SHOP.replace("*pool", "[web3]").replace("backup: [web3]", "balance: source")
    with pytest.raises(ClusterError) as caught:
        remove(text, "web3")
    assert "it is the only node in load_balancers.edge.backends.shop.nodes and web.shop.nodes" in caught.value.why


def test_a_machine_leaves_its_services_before_it_is_removed() -> None:
    """A database node first moves to `spares` (unused nodes), so that `cluster up` stops the node's server."""
    after = remove_services(remove_services(SHOP, "db4", ("main",)), "db5", ("main",))
    topology = parse(after)
    assert topology.databases["main"].spares == ("db4", "db5")
    assert topology.databases["main"].nodes == ("db1", "db2", "db3")
    assert remove_services(after, "db5", ()) == after  # repeating an interrupted command changes nothing
    assert "web3" not in {name for _, name in node_references(parse(remove_services(SHOP, "web3", ())))}
    assert "spares: [db4]" in remove(after, "db5")


LOCKS = """\
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {"n[1:4]": {address: 10.0.0.11}, web1: {address: 10.0.0.21}}
coordination:
  locks:
    nodes: ["n[1:3]"]
    clients: [web1] # the shop
    accounts: {shop: {}}
"""


def test_the_last_entry_of_an_optional_list_is_removed() -> None:
    after = remove(LOCKS, "web1")
    assert parse(after).coordination["locks"].clients == ()
    assert "accounts: {shop: {}}" in after


def test_the_only_node_of_a_network_cannot_be_removed() -> None:
    """Removing the node would also remove the network's `nodes` key, which would put all nodes on that network."""
    text = LOCKS.replace("network: {", "networks: {storage: {subnet: 10.1.0.0/24, nodes: [n4]}}\nnetwork: {")
    with pytest.raises(ClusterError, match="n4 cannot be removed"):
        remove(text, "n4")


def test_a_range_with_its_settings_on_separate_lines_is_split() -> None:
    head = "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nnodes:\n"
    settings = "    # in a row\n    address: 10.0.0.{}\n    weight: 2\n"
    after = remove(f"{head}  web[1:5]:\n{settings.format(21)}", "web2")
    assert after == f"{head}  web1:\n{settings.format(21)}  web[3:5]:\n{settings.format(23)}"


def test_a_node_whose_anchor_is_used_is_not_removed() -> None:
    with pytest.raises(ClusterError, match="anchor &big is still used") as caught:
        remove("name: shop\nprovider: podman\nnodes:\n  a: &big {weight: 2}\n  b: *big\n", "a")
    assert caught.value.code == 2


def test_a_node_that_leaves_its_services_stays_on_its_networks() -> None:
    networks = "networks:\n  storage: {subnet: 10.0.3.0/24, nodes: [db1, db4]}\n"
    assert remove_services(SHOP + networks, "db4", ()).endswith(networks)
    assert remove(SHOP + networks, "db4").endswith("nodes: [db1]}\n")
