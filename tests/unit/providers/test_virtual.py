"""The parts of the providers of virtual machines that need no platform."""

import json
from ipaddress import IPv4Address
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.rolling.changes import name_to_type
from cluster_cli.operations.topology_change import write_addresses
from cluster_cli.providers.opentofu.changes import read_changes, refuse_destruction
from cluster_cli.providers.virtual import cloud_init
from cluster_cli.providers.virtual.extras import library
from cluster_cli.providers.virtual.order import order_for
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.references import secret_references

TOPOLOGY = """name: shop
provider: libvirt
libvirt: {}
network: {subnet: 10.0.0.0/24}
node_defaults: {machine: {image: debian.qcow2, disk: 30g}}
nodes:
  a: {machine: {memory: 4g}} # the first
  b: {}
"""
VSPHERE = "vsphere: {server: v, user: u, password: p, datacenter: d, cluster: c, datastore: s, network: n}\n"


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("libvirt: {}\n", "", "the section `libvirt` is missing"),
        ("image: debian.qcow2, ", "", "needs an image"),
        ("b: {}", "b: {address: 10.0.1.5}", "is not in 10.0.0.0/24"),
        ("b: {}", "b: {address: 10.0.0.1}", "that of the gateway"),
        ("/24}", "/24, gateway: 10.0.1.1}", "is not in 10.0.0.0/24"),
        ("b: {}", "b: {ssh: {port: 2222}}", "set automatically for the machines that `cluster` creates"),
        ("libvirt: {}", "libvirt: {}\nnetworks: {storage: {subnet: 10.0.3.0/24}}", "only one network"),
        ("libvirt\nlibvirt: {}", "opentofu\nopentofu: {module: m, variables: {nodes: 1}}", "is reserved"),
    ],
)
def test_a_machine_that_cannot_be_created_is_refused(old: str, new: str, message: str) -> None:
    with pytest.raises(TopologyError) as raised:
        parse(TOPOLOGY.replace(old, new))
    assert message in " ".join(problem.message for _, problem in raised.value.problems)


def test_a_lab_ignores_the_settings_of_other_providers() -> None:
    assert not list(secret_references(parse(TOPOLOGY.replace("provider: libvirt", "provider: podman") + VSPHERE)))
    assert list(secret_references(parse(TOPOLOGY.replace("provider: libvirt", "provider: vsphere") + VSPHERE)))


def test_a_machine_gets_the_defaults_and_an_address_that_is_not_the_gateway() -> None:
    order = order_for(parse(TOPOLOGY.replace("/24}", "/24, gateway: 10.0.0.11}")), "a", "owner", "key")
    assert (order.name, order.memory, order.disk, str(order.interface)) == ("shop-a", 4096, 30720, "10.0.0.12/24")
    assert json.loads(cloud_init.user_data(order).partition("\n")[2])["manage_etc_hosts"] is False


@pytest.mark.parametrize(("provider", "name"), [("libvirt", "shop"), ("podman", "a b")])
def test_production_machines_need_the_name_of_the_cluster(tmp_path: Path, provider: str, name: str) -> None:
    (tmp_path / "topology.yml").write_text(TOPOLOGY.replace("provider: libvirt", f"provider: {provider}"))
    assert name_to_type(Workspace.open(tmp_path), ["a", "b"]) == name


def test_chosen_addresses_are_written_and_comments_kept(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    addresses = {"a": IPv4Address("10.0.0.12"), "b": IPv4Address("10.0.0.77")}
    assert write_addresses(Workspace.open(tmp_path), addresses).topology == Workspace.open(tmp_path).topology
    assert "# the first" in (tmp_path / "topology.yml").read_text()


def test_a_missing_library_names_its_extra() -> None:
    with pytest.raises(ClusterError, match=r"pip install '\.\[vsphere\]'"):
        library("no_such_module", "vsphere")


@pytest.mark.parametrize(
    "actions", [["delete"], ["delete", "create"], ["create", "delete"], ["forget", "create"], ["forget"]]
)
def test_every_kind_of_destruction_in_a_plan_is_refused(actions: list[str]) -> None:
    row = {"address": 'module.machines.disk.data["db1/data"]', "mode": "managed", "change": {"actions": actions}}
    [change] = read_changes(json.dumps({"resource_changes": [row, row | {"mode": "data"}]}))
    assert (change.node(["db1", "db10"]), change.node(["db"])) == ("db1", "")
    with pytest.raises(ClusterError, match="would destroy"):
        refuse_destruction([change], "")
