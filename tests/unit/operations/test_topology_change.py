"""An edit of the topology file is written only if the result is valid and no other node is affected."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change
from cluster_cli.render.node_edits.removing import remove
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.workspace import Workspace

LAB = """\
name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes:
  a: {}
  b: {}
  c: {weight: 2}
  d: {address: 10.89.1.99}
"""
REFUSAL = Refusal("not possible", "do something else")


@pytest.fixture(autouse=True)
def own_state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))


def make_workspace(folder: Path, text: str) -> Workspace:
    (folder / "topology.yml").write_text(text, newline="")
    return Workspace.open(folder)


def remove_node(folder: Path, text: str, node: str) -> TopologyChange:
    return prepare_change(make_workspace(folder, text), [node], lambda old: remove(old, node), REFUSAL)


def test_nodes_of_a_lab_keep_their_automatic_addresses(tmp_path: Path) -> None:
    """When a node is removed, the automatic addresses of the nodes after it are written to the file.

    Otherwise these addresses would shift, and the next node in the file would get the removed node's address.
    """
    changed = remove_node(tmp_path, LAB, "a")
    assert changed.diff.splitlines()[2:] == [
        "@@ -5,3 +5,2 @@",
        "-  a: {}",
        "-  b: {}",
        "-  c: {weight: 2}",
        "+  b: {address: 10.89.1.12}",
        "+  c: {weight: 2, address: 10.89.1.13}",
    ]


def test_reasons_are_shown_and_the_file_is_kept(tmp_path: Path) -> None:
    text = LAB + "web: {shop: {nodes: [a]}}\n"
    with pytest.raises(ClusterError) as caught:
        prepare_change(make_workspace(tmp_path, text), ["a"], lambda old: old.replace("[a]", "[x, y]"), REFUSAL)
    assert str(caught.value).startswith("not possible\n  why:   web.shop.nodes.0: there is no node")
    assert 'web.shop.nodes.1: there is no node "y"' in str(caught.value)
    assert (tmp_path / "topology.yml").read_text() == text


def test_a_shared_setting_is_not_changed(tmp_path: Path) -> None:
    text = "name: shop\nprovider: podman\nnodes:\n  a: &common {weight: 2}\n  b: {<<: *common}\n"
    with pytest.raises(ClusterError, match="not possible") as caught:
        prepare_change(
            make_workspace(tmp_path, text), ["a"], lambda old: set_value(old, "a", "drained", "true"), REFUSAL
        )
    assert "b would also change" in caught.value.why


def test_line_endings_are_kept(tmp_path: Path) -> None:
    changed = remove_node(tmp_path, LAB.replace("\n", "\r\n"), "d")
    assert changed.new == LAB.replace("  d: {address: 10.89.1.99}\n", "").replace("\n", "\r\n")


def test_a_file_that_was_edited_meanwhile_is_kept(tmp_path: Path) -> None:
    changed = remove_node(tmp_path, LAB, "d")
    path = tmp_path / "topology.yml"
    path.write_text(LAB + "# a note\n")
    with pytest.raises(ClusterError, match="was changed while this command ran"):
        changed.write(tmp_path / "lock")
    path.write_text(LAB)
    changed.write(tmp_path / "lock")
    assert path.read_text() == changed.new
