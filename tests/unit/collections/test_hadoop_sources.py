"""The archive of Hadoop is used only if it has the expected checksum."""

import hashlib
from pathlib import Path

import pytest
from ansible_collections.cluster.core.plugins.plugin_utils import hadoop_sources

from cluster_cli.base.errors import ClusterError

CHECKSUM = hashlib.sha512(b"servers").hexdigest()


def test_an_archive_with_another_checksum_is_refused_and_kept(tmp_path: Path) -> None:
    (path := tmp_path / "hadoop-3.5.0.tar.gz").write_bytes(b"servers")
    with pytest.raises(ClusterError, match=f"has another SHA-512: {CHECKSUM}"):
        hadoop_sources.archive(str(path), "3.5.0", "0" * 128)
    assert hadoop_sources.archive(str(path), "3.5.0", CHECKSUM) == path


def test_a_lab_refuses_other_jars(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (jar := tmp_path / "hadoop-hdfs-3.5.0.jar").write_bytes(b"changed")
    monkeypatch.setattr(hadoop_sources, "cache_dir", lambda: tmp_path)
    monkeypatch.setattr(hadoop_sources, "fetch_jars", lambda *_: [jar])
    with pytest.raises(ClusterError, match="other jars than expected"):
        hadoop_sources.archive("", "3.5.0", CHECKSUM)
    assert not list(tmp_path.rglob("*.tar"))
