"""The archive of Spark on the control machine."""

import hashlib
from pathlib import Path

import pytest
from ansible_collections.cluster.core.plugins.plugin_utils import spark_sources as sources

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir

CONTENT = b"an archive"


@pytest.fixture(autouse=True)
def own_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


@pytest.mark.parametrize("algorithm", ["sha256", "sha512"])
def test_a_users_archive_is_checked_and_never_deleted(tmp_path: Path, algorithm: str) -> None:
    (path := tmp_path / "spark.tgz").write_bytes(CONTENT)
    assert sources.archive(str(path), "4.3.0", hashlib.new(algorithm, CONTENT).hexdigest()) == path
    with pytest.raises(ClusterError, match="has the checksum"):
        sources.archive(str(path), "4.3.0", hashlib.new(algorithm, b"another").hexdigest())
    assert path.exists()


def test_a_missing_archive_names_the_field(tmp_path: Path) -> None:
    with pytest.raises(ClusterError, match="there is no file") as raised:
        sources.archive(str(tmp_path / "spark.tgz"), "4.3.0", "0" * 64)
    assert "spark.source" in str(raised.value.hint)


def test_the_cached_archive_is_used_until_it_is_damaged() -> None:
    checksum, path = hashlib.sha256(CONTENT).hexdigest(), cache_dir() / "spark/pyspark-4.3.0.tar.gz"
    path.parent.mkdir(parents=True)
    path.write_bytes(CONTENT)
    assert sources.archive("", "4.3.0", checksum) == path
    path.write_bytes(CONTENT[:-1])
    with pytest.raises(ClusterError, match="has the checksum"):
        sources.archive("", "4.3.0", checksum)
    assert not path.exists()
