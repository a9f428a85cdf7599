"""Programs, images, manifests and charts of Kubernetes on the control machine."""

import hashlib
import io
import os
import tarfile
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.kubernetes import sources

FOLDER = "v1.33.4/bin/linux/amd64"


def publish(path: Path, content: bytes) -> str:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    checksum = hashlib.sha256(content).hexdigest()
    Path(f"{path}.sha256").write_text(f"{checksum.upper()}  {path.name}\r\n")
    return checksum


@pytest.fixture(autouse=True)
def downloads(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    for name in sources.PROGRAMS:
        publish(tmp_path / "downloads" / FOLDER / name, name.encode())
    return tmp_path / "downloads"


@pytest.fixture
def url(downloads: Path) -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=downloads)) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


def contents(source: str, accepted: tuple[str, ...] = ()) -> dict[str, bytes]:
    return {row.name: row.path.read_bytes() for row in sources.programs(source, "1.33.4", "amd64", accepted)}


def test_a_url_and_a_directory_give_the_same_programs_and_each_is_fetched_once(url: str, downloads: Path) -> None:
    expected = {f"v1.33.4/{name}": name.encode() for name in sources.PROGRAMS}
    assert contents(url) == contents(str(downloads)) == expected
    (downloads / FOLDER / "kubelet").unlink()
    assert contents(url) == expected


def test_a_damaged_download_is_refused_and_fetched_again(url: str, downloads: Path) -> None:
    (downloads / FOLDER / "kubelet").write_bytes(b"kube")
    with pytest.raises(ClusterError, match="kubelet has the SHA-256"):
        contents(url)
    (downloads / FOLDER / "kubelet").write_bytes(b"kubelet")
    assert contents(url)["v1.33.4/kubelet"] == b"kubelet"


def test_the_topologys_checksums_outweigh_the_sources_own(downloads: Path) -> None:
    accepted = tuple(hashlib.sha256(name.encode()).hexdigest() for name in sources.PROGRAMS)
    assert len(contents(str(downloads), accepted)) == 3
    publish(downloads / FOLDER / "kubectl", b"changed, with a matching file")
    with pytest.raises(ClusterError, match=r"kubernetes\.sources\.checksums"):
        contents(str(downloads), accepted)
    assert (downloads / FOLDER / "kubectl").exists()


def test_a_missing_version_is_named(url: str, downloads: Path) -> None:
    for source in (url, str(downloads)):
        with pytest.raises(ClusterError, match=r"v1\.35\.0/bin/linux/arm64/kubeadm"):
            list(sources.programs(source, "1.35.0", "arm64", ()))


def test_helm_is_taken_from_its_archive(downloads: Path) -> None:
    content, entry = io.BytesIO(), tarfile.TarInfo("linux-amd64/helm")
    entry.size = 4
    with tarfile.open(fileobj=content, mode="w:gz") as archive:
        archive.addfile(entry, io.BytesIO(b"helm"))
    publish(downloads / "helm.tar.gz", content.getvalue())
    assert sources.helm(str(downloads / "helm.tar.gz"), ()).path.read_bytes() == b"helm"


def test_a_node_gets_only_the_archives_of_its_version_and_kind(tmp_path: Path) -> None:
    for name in ("all", "._all", "ingress/door", "v1.33.4/control-plane/api", "v1.34.3/proxy"):
        publish(tmp_path / "images" / f"{name}.tar", name.encode())
    found = sources.archives([str(tmp_path / "images")], "1.33.4", ["control-plane"])
    assert [row.name for row in found] == ["all.tar", "api.tar"]


def test_manifests_are_read_as_people_save_them(tmp_path: Path) -> None:
    files = {
        "1.yml": "kind: Ä\r\n".encode("utf-8-sig"),
        "2/a.YAML": "kind: {{ B }}\n".encode("utf-16"),
        "3.yml": b"# nothing yet\n---\n",
        ".git/x.json": b"{}",
        "notes.txt": b"text",
    }
    for name, content in files.items():
        publish(tmp_path / "apps" / name, content)
    assert list(sources.manifests([str(tmp_path / "apps")])) == [
        ("apps/1.yml", "kind: Ä\r\n"),
        ("apps/2/a.YAML", "kind: {{ B }}\n"),
    ]
    (tmp_path / "apps/4.yml").write_bytes("kind: Ä".encode("latin-1"))
    with pytest.raises(ClusterError, match=r"4\.yml cannot be read"):
        list(sources.manifests([str(tmp_path / "apps")]))


def test_a_chart_honours_its_helmignore_and_follows_links(tmp_path: Path) -> None:
    kept = ["Chart.yaml", "files/clear.yaml", "files/notes", "templates/service.yaml"]
    for name in (*kept, "templates/service.yaml.bak", "clear.yaml", "notes/a", "files/a.key", ".git/config"):
        publish(tmp_path / "chart" / name, b"a")
    publish(tmp_path / "chart/.helmignore", b"# comment\r\n*.bak\r\n/clear.yaml\r\nnotes/\r\n\r\nfiles/*.key ")
    publish(tmp_path / "common/Chart.yaml", b"name: common")
    (tmp_path / "chart/linked").symlink_to(tmp_path / "common")
    with tarfile.open(fileobj=io.BytesIO(sources.pack(tmp_path / "chart"))) as archive:
        names = {name for name in archive.getnames() if not name.endswith(".sha256")}  # `publish` writes these
        assert names == {f"chart/{name}" for name in (*kept, "linked/Chart.yaml")}
    (tmp_path / "common/loop").symlink_to(tmp_path / "chart")
    with pytest.raises(ClusterError, match="is a link to a directory that contains it"):
        sources.pack(tmp_path / "chart")


def test_a_chart_changes_only_with_its_content(tmp_path: Path) -> None:
    publish(file := tmp_path / "chart/Chart.yaml", b"name: a")
    first = sources.pack(file.parent)
    os.utime(file, (0, 0))
    assert sources.pack(file.parent) == first
    file.write_text("name: b")
    assert sources.pack(file.parent) != first
