"""A topology that extends a design: merging, errors, edits, and the copy of its files."""

import re

import pytest

from cluster_cli.operations.backups.bundle import collect_bundle, files_outside, restore_bundle
from cluster_cli.operations.rolling.adding import Addition, add_nodes
from cluster_cli.operations.rolling.drain import Drain, set_drained
from cluster_cli.operations.rolling.removal import Removal, remove_nodes
from cluster_cli.operations.runners.payload import own_files
from cluster_cli.operations.tune.editing import prepare_values
from cluster_cli.render import edit
from cluster_cli.render.designs import design_version
from cluster_cli.render.load import TopologyError, load, parse
from cluster_cli.render.overrides import as_one_file
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.templates import render_template, template_names
from tests.paths import ROOT

DESIGN = """\
name: design
node_defaults: {weight: 2}
nodes:
  lb1: {}
  web[1:3]: {site: a}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: ["web[1:3]"], port: 80, retries: 1}}
web:
  shop: {nodes: ["web[1:3]"], site: site, php: {workers: 4}}
  blog: {nodes: [web1], port: 81}
"""
OWN = """\
name: ams
extends: ../shared/design.yml
network: {subnet: 10.1.0.0/24}
nodes:
  lb1: {address: 10.1.0.11} # keep this
  web[1:3]: {address: 10.1.0.21}
"""


@pytest.fixture
def write(tmp_path, monkeypatch):
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    for folder in ("shared/site", "ams"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "shared/site/index.php").write_text("hello")

    def write_files(own=OWN, design=DESIGN):
        (tmp_path / "shared/design.yml").write_bytes(design.encode())
        (tmp_path / "ams/topology.yml").write_bytes(own.encode())
        return tmp_path / "ams/topology.yml"

    return write_files


def test_maps_are_merged_and_paths_lead_to_the_design(write):
    topology = load(write(design="\ufeff" + DESIGN.replace("\n", "\r\n")))
    node = topology.nodes["web2"]
    assert (topology.name, str(node.address), node.site, node.weight) == ("ams", "10.1.0.22", "a", 2)
    assert topology.web["shop"].site == "../shared/site"


def test_lists_replace_and_null_removes(write):
    own = """\
web: {blog: null, shop: {nodes: [web1], php: {fallback: null, workers: null}}}
load_balancers: {edge: {backends: {shop: {nodes: [web1], retries: null}}}}
"""
    topology = load(write(OWN + "  web3: null\n" + own))
    shop = topology.web["shop"]
    assert (list(topology.nodes), list(topology.web)) == (["lb1", "web1", "web2"], ["shop"])
    assert (shop.nodes, shop.php.fallback, shop.php.workers) == (("web1",), None, 10)
    assert topology.load_balancers["edge"].backends["shop"].retries == 3


def test_a_file_that_the_design_lacks_is_the_clusters_own(write):
    path = write(design=DESIGN + "ssh: {key: key}\n")
    (path.parent / "key").touch()
    assert load(path).ssh.key == "key"


@pytest.mark.parametrize(
    ("own", "design", "row"),
    [
        (OWN, DESIGN.replace("port: 81", "port: high"), "shared/design.yml:13:25: web.blog.port"),
        (OWN + "web: {blog: {port: high}}\n", DESIGN, "ams/topology.yml:7:14: web.blog.port"),
        (OWN, DESIGN.replace("[web1]", "[web9]"), "shared/design.yml:13:18: web.blog.nodes.0"),
        (OWN, DESIGN + "a: [\n", "shared/design.yml:15:1"),
        (OWN, DESIGN + "name: x\n", "shared/design.yml:14:1: name: is set twice"),
        (OWN, "- a\n", "ams/topology.yml:2:1: extends: .* is not a map"),
        (
            OWN,
            DESIGN + "extends: ../ams/topology.yml\n",
            "shared/design.yml:14:1: extends: .* would extend itself",
        ),
        (OWN.replace("design.yml", "none.yml"), DESIGN, "ams/topology.yml:2:1: extends: there is no file"),
        (OWN.replace("name: ams\n", ""), DESIGN, "ams/topology.yml:1:1: name"),
    ],
)
def test_an_error_names_the_file_and_the_line(write, own, design, row):
    with pytest.raises(TopologyError, match=row):
        load(write(own, design))


@pytest.mark.parametrize("template", template_names())
def test_every_template_means_the_same_as_a_design_and_as_one_file(write, template):
    text = render_template(template, "shop")
    path = write("name: shop\nextends: ../shared/design.yml\n", text)
    expected = parse(text).model_dump()
    assert parse(path.read_text(), path).model_dump() | {"extends": None} == expected
    assert parse(as_one_file(path.read_text(), path)).model_dump() == expected


def test_commands_edit_only_the_clusters_own_file(write):
    path = write()
    options = {"cluster": path, "applying": False}
    add_nodes(Addition(nodes=["web4"], like="web3", address="10.1.0.24", **options))
    assert load(path).web["shop"].nodes == ("web1", "web2", "web3", "web4")
    assert load(path).nodes["web4"].site == "a"
    remove_nodes(Removal(nodes=["web4"], **options))
    assert "web4" not in path.read_text()
    assert '"web1"' not in path.read_text()
    remove_nodes(Removal(nodes=["web2"], **options))
    set_drained(Drain(nodes=["web3"], drained=True, **options))
    workspace = Workspace.open(path)
    prepare_values(workspace, {("web", "shop", "php", "workers"): 8}).write(workspace.paths.lock)
    edit.revoke(path, ["bob-20260101T000000Z-abcdef"])
    topology = load(path)
    assert [name for name, node in topology.nodes.items() if not node.drained] == ["lb1", "web1"]
    assert (str(topology.nodes["web3"].address), topology.web["shop"].php.workers) == ("10.1.0.23", 8)
    assert topology.access.revoked
    set_drained(Drain(nodes=["web3"], drained=False, **options))
    assert "drained" not in path.read_text()
    assert "# keep this" in path.read_text()
    assert (path.parent / "../shared/design.yml").read_text() == DESIGN


def test_the_example_in_the_manual_is_valid(write):
    page = (ROOT / "docs/how-to/fleets.md").read_text()
    design, own = re.findall(r"```yaml\n(.*?)```", page, re.DOTALL)[:2]
    assert len(load(write(own.replace("../design", "../shared/design"), design)).nodes) == 3


def test_a_runner_gets_the_design(write):
    names = [file.name for file in own_files(Workspace.open(write()))]
    assert names == ["topology.yml", "design.yml", "index.php"]


def test_a_change_of_the_design_changes_the_version(write):
    path = write()

    def versions():
        return Workspace.open(path).sha256, design_version(path)

    first = versions()
    (path.parent / "../shared/site/index.php").write_text("changed")
    assert versions()[1] != first[1]
    write(design=DESIGN.replace("workers: 4", "workers: 5"))
    assert versions()[0] != first[0]


def test_the_copy_of_the_own_files_is_whole_without_the_design(write, tmp_path):
    workspace = Workspace.open(path := write())
    expected = (workspace.sha256, design_version(path))
    assert files_outside(workspace.topology, path) == []
    bundle = collect_bundle(workspace)
    (tmp_path / "shared").rename(tmp_path / "gone")
    restored = Workspace.open(copy := restore_bundle(bundle, tmp_path / "elsewhere"))
    assert (restored.sha256, design_version(copy)) == expected
    assert (copy.parent / restored.topology.web["shop"].site / "index.php").read_text() == "hello"
