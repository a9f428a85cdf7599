"""The topology of a twin, and the stored files from which a rehearsal starts."""

from ipaddress import IPv4Network

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.rehearsal.applied import applied_files, present_files, store_applied, unpack
from cluster_cli.operations.rehearsal.twin import Twin, surplus_nodes
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.templates import copy_template_files, render_template, template_names

SUBNET = IPv4Network("10.200.0.0/24")
WITHOUT_TWIN = ("drbd", "kubernetes", "lvs", "san")  # a bundle cannot hold their images
PRODUCTION = """\
name: shop
network: {subnet: 10.0.0.0/24}
ssh: {user: deploy, jump: bastion.example.com}
system: {release: trixie}
nodes:
  lb[1:2]: {address: 10.0.0.11}
  web[1:9]: {address: 10.0.0.21}
time: {servers: [lb1], upstream: [ntp.example.com]}
certificates: {acme: {email: ops@example.com, directory: "https://acme.example.com/directory"}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.0.0.100}]
    frontends: {shop: {bind: 80, backend: shop, address: 10.0.0.100}}
    backends: {shop: {nodes: ["web[1:9]"], port: 80}}
web: {shop: {nodes: ["web[1:9]"], site: site}}
monitoring:
  nodes: [lb1]
  receivers: {chat: {webhook: {url: "https://chat.example.com/hook"}}}
playbooks:
  app: {file: app.yml}
  dns: {file: dns.yml}
"""
PLAY = "- hosts: all\n  tasks:\n    - ansible.builtin.command: hostname\n"


@pytest.fixture(autouse=True)
def state(tmp_path, monkeypatch):
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))


@pytest.fixture
def production(tmp_path):
    (folder := tmp_path / "shop/site").mkdir(parents=True)
    (folder / "index.html").write_text("first")
    (folder.parent / "app.yml").write_text(PLAY)
    (folder.parent / "dns.yml").write_text(PLAY + "      delegate_to: localhost\n")
    (folder.parent / "topology.yml").write_text(PRODUCTION)
    return Workspace.open(folder.parent)


def twin_of(workspace, folder):
    unpack(present_files(workspace), folder, replacing={})
    twin = Twin(workspace.paths.topology, folder / "topology.yml", SUBNET, [workspace.topology])
    return twin, twin.write(workspace.topology, "twin.tar")


def test_a_twin_is_a_small_closed_lab_that_names_nothing_of_production(production, tmp_path):
    twin, workspace = twin_of(production, tmp_path / "twin")
    topology, text = workspace.topology, workspace.paths.topology.read_text()
    assert list(topology.nodes) == ["lb1", "lb2", "web1", "web2", "web3"]
    assert (topology.provider, topology.lab.closed, topology.lab.release) == ("podman", True, "trixie")
    assert "10.0.0." not in text
    assert "example.com" not in text
    assert list(topology.playbooks) == ["app"]
    for part in (
        "6 nodes of large groups",
        "monitoring.receivers",
        "certificates.acme",
        "playbooks.dns",
        "time.upstream",
    ):
        assert any(part in line for line in twin.lacks), part


def test_the_nodes_that_a_change_singles_out_stay():
    new = PRODUCTION.replace("time:", "  web7: {weight: 2}\ntime:").replace(
        '["web[1:9]"], port', '["web[1:8]"], port'
    )
    assert surplus_nodes([parse(PRODUCTION), parse(new)]) == ["web4", "web5", "web6", "web8"]


@pytest.mark.parametrize("template", [name for name in template_names() if name not in WITHOUT_TWIN])
def test_every_template_has_a_twin(template, tmp_path):
    (folder := tmp_path / "shop").mkdir()
    (folder / "topology.yml").write_text(render_template(template, "shop"))
    copy_template_files(template, folder)
    twin, workspace = twin_of(Workspace.open(folder), tmp_path / "twin")
    assert not [line for line in twin.lacks if "no network" in line]
    assert all(address in SUBNET for address in cluster_addresses(workspace.topology).values())


def test_the_applied_files_stay_when_the_present_ones_change(production):
    with pytest.raises(ClusterError, match="--before"):
        applied_files(production)
    store_applied(production)
    (production.paths.topology.parent / "site/index.html").write_text("second")
    assert applied_files(production)["site/index.html"] == b"first"
    assert set(applied_files(production)) == {"topology.yml", "site/index.html", "app.yml", "dns.yml"}
