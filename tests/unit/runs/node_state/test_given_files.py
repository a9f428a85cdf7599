"""Changed web sites and certificates are detected, even in linked files or outside the cluster's directory."""

import os
from collections.abc import Callable
from pathlib import Path
from time import sleep

import pytest

from cluster_cli.base.paths import ClusterPaths
from cluster_cli.render.load import load
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state import given_files
from cluster_cli.runs.node_state.given_files import LocalFiles
from cluster_cli.runs.node_state.inputs import role_digests

TOPOLOGY = """
name: shop
provider: podman
nodes: {web1: {}}
web: {shop: {nodes: [web1], site: SITE}}
"""


def write(path: Path, text: str) -> None:
    """Write a file with a fixed modification time, as a reproducible build does."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    os.utime(path, (1, 1))


@pytest.fixture
def changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str, Path], bool]:
    """Return a function that edits a file, and returns whether that changed the digest of the web role's inputs.

    The edit changes neither the file's size nor its modification time.
    """
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    path = tmp_path / "cluster/topology.yml"

    def digest() -> str:
        workspace = Workspace(load(path), ClusterPaths(path, "shop"))
        files = LocalFiles.from_topology(workspace.topology, path)
        return role_digests(workspace.render().host("web1"), b"", files)["web"]

    def changed(site: str, file: Path) -> bool:
        write(path, TOPOLOGY.replace("SITE", site))
        write(file, "v1.2.3")
        before = digest()
        assert digest() == before
        sleep(0.02)  # file timestamps advance in steps of up to 10 ms
        write(file, "v1.2.4")
        return digest() != before

    return changed


def test_new_pages_are_copied(tmp_path: Path, changes: Callable[[str, Path], bool]) -> None:
    build, site = tmp_path / "build", tmp_path / "cluster/site"
    write(build / "index.html", "")
    site.mkdir(parents=True)
    (site / "assets").symlink_to(build)
    (build / "again").symlink_to(build)
    assert changes("site", site / "index.html")
    assert changes("site", build / "linked.html")
    assert changes(str(build), build / "inner/outside.html")


def test_a_certificate_can_be_a_link(tmp_path: Path) -> None:
    """A change to the target of a link is detected. Programs that renew certificates make such changes."""
    renewed, link = tmp_path / "live/shop.pem", tmp_path / "cluster/shop.pem"
    write(renewed, "old")
    link.parent.mkdir()
    link.symlink_to(renewed)
    before = list(LocalFiles([]).fingerprints({"files": [str(link)]}))
    write(renewed, "renewed")
    assert list(LocalFiles([]).fingerprints({"files": [str(link)]})) != before


def test_too_many_files_count_as_changed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(given_files, "MAX_FILES", 2)
    write(tmp_path / "one", "")
    assert given_files.fingerprint(tmp_path) == given_files.fingerprint(tmp_path)
    write(tmp_path / "two", "")
    assert given_files.fingerprint(tmp_path) != given_files.fingerprint(tmp_path)
