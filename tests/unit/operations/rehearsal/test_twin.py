"""The topology of a twin, and the stored files from which a rehearsal starts."""

from ipaddress import IPv4Network

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.drills.clients import Result
from cluster_cli.operations.drills.measures import measure_client
from cluster_cli.operations.rehearsal.applied import DIGESTS, applied_files, present_files, store_applied, unpack
from cluster_cli.operations.rehearsal.noticing import with_new_statuses_failed
from cluster_cli.operations.rehearsal.record import has_passed, store_result
from cluster_cli.operations.rehearsal.twin import Twin, surplus_nodes
from cluster_cli.operations.rehearsal.untried import untried_fields, untried_files
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.templates import copy_template_files, render_template, template_names

SUBNET = IPv4Network("10.200.0.0/24")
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


@pytest.mark.parametrize("template", template_names())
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
    assert set(applied_files(production)) == {"topology.yml", "site/index.html", "app.yml", "dns.yml", DIGESTS}


def untried_after(production, tmp_path, edit):
    """Return what a twin cannot try of the change that `edit` makes."""
    old_files, folder = present_files(production), tmp_path / "twin"
    edit()
    changed = Workspace.open(production.paths.topology)
    new_files = present_files(changed)
    twin = Twin(changed.paths.topology, folder / "topology.yml", SUBNET, [production.topology, changed.topology])
    for files, workspace in ((old_files, production), (new_files, changed)):
        unpack(files, folder, replacing={})
        twin.write(workspace.topology, "twin.tar")
    return [*untried_fields(*twin.originals, twin.omitted), *untried_files(old_files, new_files, twin.omitted)]


@pytest.mark.parametrize(
    ("old", "new", "untried"),
    [
        ("bind: 80", "bind: 81", []),
        ("time:", "  extra: {address: 10.0.0.50, ssh: {port: 2222}}\ntime:", []),
        ("time:", "  web8: {ssh: {port: 2222}}\ntime:", ["nodes.web8.ssh"]),
        ("ntp.example.com", "time.example.com", ["time.upstream"]),
        ("10.0.0.0/24", "10.0.0.0/23", ["network"]),
        ("  dns: {file: dns.yml}\n", "", ["playbooks.dns"]),
    ],
)
def test_a_change_of_what_the_twin_lacks_is_untried_even_beside_another(production, tmp_path, old, new, untried):
    text = PRODUCTION.replace(old, new).replace("port: 80}}", "port: 80, retries: 2}}")
    assert untried_after(production, tmp_path, lambda: production.paths.topology.write_text(text)) == untried


@pytest.mark.parametrize(("name", "untried"), [("app.yml", []), ("dns.yml", ["the files of playbooks.dns.file"])])
def test_a_changed_file_of_an_omitted_playbook_is_untried(production, tmp_path, name, untried):
    file = production.paths.topology.with_name(name)
    assert untried_after(production, tmp_path, lambda: file.write_text(file.read_text() + "# new\n")) == untried


def test_a_changed_file_outside_the_directory_is_untried(production, tmp_path):
    path = production.paths.topology
    (path.parent / "site").rename(tmp_path / "site")
    path.write_text(PRODUCTION.replace("site: site", "site: ../site"))
    untried = untried_after(Workspace.open(path), tmp_path, (tmp_path / "site/new.html").touch)
    assert untried == ["the files of web.shop.site"]


@pytest.mark.parametrize(
    ("fields", "is_open"), [({"untried": []}, True), ({"untried": ["ssh"]}, False), ({}, False)]
)
def test_only_a_rehearsal_that_tried_everything_opens_the_gate(tmp_path, fields, is_open):
    store_result(tmp_path, {"passed": True, "version": "1", **fields})
    assert has_passed(tmp_path, "1") == is_open


def test_a_new_status_counts_as_a_failure():
    results = [Result("shop", at, "ok", status, "") for at, status in enumerate((200, 302, 302, 403, 200))]
    measured = measure_client("shop", with_new_statuses_failed(results, 2), 2, 5)
    assert (measured.requests, measured.failed, measured.error) == (3, 1, "status 403 instead of 200 or 302")


def test_a_change_of_manifests_counts_as_untried(tmp_path):
    path, text = tmp_path / "topology.yml", render_template("kubernetes", "shop")
    (tmp_path / "manifests").mkdir()
    versions = []
    for image in ("shop:1", "shop:2"):
        pod = f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a}}\nspec: {{containers: [{{image: {image}}}]}}\n"
        (tmp_path / "manifests/pod.yml").write_text(pod)
        path.write_text(text.replace("# manifests:", "manifests:"))
        workspace = Workspace.open(path)
        versions.append(present_files(workspace))
    topology = workspace.topology
    twin = Twin(path, tmp_path / "twin/topology.yml", SUBNET, (topology, topology))
    unpack(versions[1], tmp_path / "twin", replacing={})
    assert twin.write(topology, "software.tar").topology.kubernetes.manifests == ()
    assert list(untried_files(*versions, twin.omitted)) == ["the files of kubernetes.manifests.0"]
