"""An archive is used only if it has the expected checksum."""

import hashlib
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.contract.software import Archive
from cluster_cli.control.archives import fetch
from cluster_cli.control.hadoop import software

CONTENT = b"an archive"


def spark(source: str, version: str, checksum: str) -> Path:
    return fetch(Archive("spark", source, version, checksum))


@pytest.fixture(autouse=True)
def own_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


@pytest.mark.parametrize("algorithm", ["sha256", "sha512"])
def test_a_users_archive_is_checked_and_never_deleted(tmp_path: Path, algorithm: str) -> None:
    (path := tmp_path / "spark.tgz").write_bytes(CONTENT)
    assert spark(str(path), "4.3.0", hashlib.new(algorithm, CONTENT).hexdigest()) == path
    with pytest.raises(ClusterError, match="has the checksum"):
        spark(str(path), "4.3.0", hashlib.new(algorithm, b"another").hexdigest())
    assert path.exists()


def test_a_missing_archive_names_the_field(tmp_path: Path) -> None:
    with pytest.raises(ClusterError, match="there is no file") as raised:
        spark(str(tmp_path / "spark.tgz"), "4.3.0", "0" * 64)
    assert "spark.source" in str(raised.value.hint)


def test_the_cached_archive_is_used_until_it_is_damaged() -> None:
    checksum, path = hashlib.sha256(CONTENT).hexdigest(), cache_dir() / "spark/pyspark-4.3.0.tar.gz"
    path.parent.mkdir(parents=True)
    path.write_bytes(CONTENT)
    assert spark("", "4.3.0", checksum) == path
    path.write_bytes(CONTENT[:-1])
    with pytest.raises(ClusterError, match="has the checksum"):
        spark("", "4.3.0", checksum)
    assert not path.exists()


def test_a_lab_refuses_other_jars(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (jar := tmp_path / "hadoop-hdfs-3.5.0.jar").write_bytes(b"changed")
    monkeypatch.setattr(software, "cache_dir", lambda: tmp_path)
    monkeypatch.setattr(software, "fetch_jars", lambda *_: [jar])
    with pytest.raises(ClusterError, match="other jars than expected"):
        fetch(Archive("hadoop", "", "3.5.0", "0" * 128))
    assert not list(tmp_path.rglob("*.tar"))
