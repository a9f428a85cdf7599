"""Bundles: their checksums, what a topology needs from one, and what none can hold."""

import hashlib
import io
import shutil
import subprocess
import tarfile
import threading
import tomllib
import zipfile
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

import pytest

from cluster_cli.base.bundle_file import Bundle, Contents, Program, Repository, open_bundle, write_bundle
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.software import Archive
from cluster_cli.operations.bundles import archives, program
from cluster_cli.operations.bundles.build import build_bundle, bundle_path, check_bundle
from cluster_cli.operations.bundles.needs import needs_of
from cluster_cli.operations.bundles.system_packages import write_index
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT

TOPOLOGY = """\
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {web1: {address: 10.0.0.11}}
web: {shop: {nodes: [web1]}}
system: {release: trixie, bundle: software.tar}
"""
PACKAGE = b"the content of a package"


@pytest.fixture(autouse=True)
def own_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


def workspace_of(folder: Path, text: str = TOPOLOGY) -> Workspace:
    (folder / "topology.yml").write_text(text)
    return Workspace.open(folder)


def write(folder: Path, *, schema_version: int = 1, archive_members: dict[str, str] | None = None) -> Path:
    """Write a bundle that fits TOPOLOGY. It also holds the files in the directory `work`."""
    names = needs_of(workspace_of(folder)).nodes["web1"].packages
    (folder / "work/packages/trixie").mkdir(parents=True)
    (folder / "work/packages/trixie/a_1-2+b1~c_all.deb").write_bytes(PACKAGE)
    repository = Repository(architecture="amd64", packages=dict.fromkeys(names, "1"), provided=["awk"])
    contents = Contents(
        schema_version=schema_version,
        created="",
        program=Program(version="1", python="3.11", packages={}),
        repositories={"trixie": repository},
        images={},
        archives=archive_members or {},
    )
    write_bundle(folder / "work", contents, folder / "software.tar")
    return folder / "software.tar"


def checked(folder: Path, text: str) -> Bundle:
    return check_bundle(workspace_of(folder, text), folder / "software.tar")


def test_tar_and_sha256sum_can_check_a_bundle(tmp_path: Path) -> None:
    script = f"tar -xf {write(tmp_path)}; cd cluster-bundle; sha256sum -c --quiet SHA256SUMS; sha256sum SHA256SUMS"
    done = subprocess.run(["sh", "-ec", script], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert done.stdout.split()[0] == open_bundle(tmp_path / "software.tar").identity


@pytest.mark.parametrize("damage", ["changed", "cut", "empty", "text", "added"])
def test_damage_is_found_even_after_an_earlier_check(tmp_path: Path, damage: str) -> None:
    data = (path := write(tmp_path)).read_bytes()
    open_bundle(path)
    path.rename(tmp_path / "intact.tar")
    damaged = {"changed": data.replace(PACKAGE, PACKAGE.upper()), "cut": data[: data.index(PACKAGE) + 3]}
    path.write_bytes({**damaged, "empty": b"", "text": b"hello\n" * 200, "added": data}[damage])
    if damage == "added":
        with tarfile.open(path, "a") as archive:
            archive.addfile(tarfile.TarInfo("cluster-bundle/python/other.whl"), io.BytesIO())
    with pytest.raises(ClusterError, match="the bundle is damaged") as caught:
        open_bundle(path)
    assert caught.value.code == Exit.USAGE


def test_a_missing_bundle_and_a_later_format_are_refused(tmp_path: Path) -> None:
    with pytest.raises(ClusterError, match="there is no bundle"):
        open_bundle(tmp_path / "software.tar")
    with pytest.raises(ClusterError, match="format that this version cannot read"):
        open_bundle(write(tmp_path, schema_version=2))


def test_a_bundle_fits_other_names_and_addresses_and_provided_packages(tmp_path: Path) -> None:
    write(tmp_path)
    other = (
        TOPOLOGY.replace("web1", "www")
        .replace("10.0.0.", "10.9.0.")
        .replace("bundle:", "packages: [awk], bundle:")
    )
    assert checked(tmp_path, other).contents["repositories"].keys() == {"trixie"}


@pytest.mark.parametrize(
    ("old", "new", "lacks"),
    [
        ("bundle:", "packages: [jq], bundle:", "the package jq"),
        ("[web1]}}", "[web1], engine: apache}}", "the package apache2"),
        ("trixie", "bookworm", "the packages of Debian 12"),
        (
            "system: {release: trixie,",
            "provider: podman\nlab: {release: trixie}\nsystem: {",
            "the lab image debian:trixie",
        ),
    ],
)
def test_a_bundle_that_lacks_something_is_refused(tmp_path: Path, old: str, new: str, lacks: str) -> None:
    write(tmp_path)
    with pytest.raises(ClusterError, match="does not fit the topology") as caught:
        checked(tmp_path, TOPOLOGY.replace(old, new))
    assert caught.value.why == f"it lacks {lacks}"


@pytest.mark.parametrize(
    ("new", "message"),
    [
        ("release: el9, ", "cannot hold the packages of"),
        ("release: noble, ", "cannot hold the packages of Ubuntu"),
        ("", "needs to know the nodes' release"),
    ],
)
def test_other_systems_are_refused_with_or_without_the_field(tmp_path: Path, new: str, message: str) -> None:
    text = TOPOLOGY.replace("release: trixie, ", new)
    for variant in (text, text.replace("bundle: software.tar", "timezone: Etc/UTC")):
        with pytest.raises(ClusterError, match=message):
            needs_of(workspace_of(tmp_path, variant))


def test_a_node_with_its_own_kernel_needs_its_own_image(tmp_path: Path) -> None:
    text = "name: shop\nprovider: podman\nnodes: {one: {kernel: own}, two: {}}\n"
    assert needs_of(workspace_of(tmp_path, text)).images == {"debian:bookworm", "debian:bookworm+kernel"}


@pytest.mark.parametrize("role", ["hadoop", "kubernetes", "opensearch", "spark"])
def test_archives_are_needed(role: str) -> None:
    needs = needs_of(Workspace.open(ROOT / f"tests/conformance/examples/{role}.yml"))
    assert role in {archive.role for archive in needs.archives}


def test_a_repository_is_used_for_the_bundle_and_not_on_the_nodes(tmp_path: Path) -> None:
    (tmp_path / "key.asc").write_text("-----BEGIN PGP PUBLIC KEY BLOCK-----\n")
    repository = "repositories: {own: {uri: 'https://packages.example.com', suite: ./, signed_by: key.asc}}"
    workspace = workspace_of(tmp_path, TOPOLOGY.replace("bundle:", f"{repository}, bundle:"))
    assert needs_of(workspace).nodes["web1"].key == "trixie+own"
    assert "base_repositories" not in workspace.host("web1").vars
    assert workspace.host("web1").vars["base_bundle"] is True


def test_a_bundle_needs_a_name_and_is_not_overwritten(tmp_path: Path) -> None:
    with pytest.raises(ClusterError, match="exists already"):
        build_bundle(workspace_of(tmp_path), write(tmp_path), None, replace=False)
    with pytest.raises(ClusterError, match="names no bundle"):
        bundle_path(workspace_of(tmp_path, TOPOLOGY.replace(", bundle: software.tar", "")), None)


@pytest.mark.parametrize("role", ["hadoop", "opensearch", "spark"])
def test_a_role_finds_its_archive_after_the_source_is_gone(tmp_path: Path, role: str) -> None:
    (tmp_path / "archive.tgz").write_bytes(PACKAGE)
    with HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}/archive.tgz"
        archive = Archive(role, url, "1.0", hashlib.sha512(PACKAGE).hexdigest())
        member = archives.collect_archive(archive, "amd64", tmp_path / "work")
        server.shutdown()
    bundle = open_bundle(write(tmp_path, archive_members={archive.key: member}))
    shutil.rmtree(tmp_path / "cache")
    with pytest.raises(ClusterError, match="cannot be fetched"):
        archives.collect_archive(archive, "amd64", tmp_path / "again")
    archives.fill_cache(bundle)
    assert (
        tmp_path / "again" / archives.collect_archive(archive, "amd64", tmp_path / "again")
    ).read_bytes() == PACKAGE


@pytest.mark.skipif(not shutil.which("dpkg-deb"), reason="needs dpkg-deb")
def test_the_index_has_the_versions_and_the_provided_names(tmp_path: Path) -> None:
    (tmp_path / "one/DEBIAN").mkdir(parents=True, mode=0o755)
    control = "Package: one\nVersion: 1:2\nArchitecture: all\nProvides: a (= 1), b\nDescription: c\n d\n"
    (tmp_path / "one/DEBIAN/control").write_text(control)
    subprocess.run(["dpkg-deb", "--build", tmp_path / "one"], capture_output=True, check=True)
    assert write_index(tmp_path, "amd64") == {
        "architecture": "amd64",
        "packages": {"one": "1:2"},
        "provided": ["a", "b"],
    }
    assert (tmp_path / "Packages").read_text().startswith(f"{control}Filename: ./one.deb\n")


def test_the_wheel_has_the_data_that_the_project_declares(tmp_path: Path) -> None:
    declared = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["hatch"]["build"]["targets"]["wheel"]
    names = zipfile.ZipFile(program.write_wheel(tmp_path)).namelist()
    for prefix in (*declared["packages"], *declared["force-include"].values()):
        assert any(name.startswith(prefix) for name in names), prefix
    assert not [name for name in names if name.endswith(".pyc")]
