"""The installation of OpenSearch from an archive that is laid out as the makers' is."""

import tarfile
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.opensearch import software


@pytest.fixture
def archive(tmp_path: Path) -> str:
    with tarfile.open(tmp_path / "archive", "w:gz") as files:
        for name in ("lib/opensearch-3.5.0.jar", "jdk/bin/java", "plugins/opensearch-security/a.jar"):
            files.addfile(tarfile.TarInfo(f"opensearch-3.5.0/{name}"))
    return str(tmp_path / "archive")


def test_plugins_and_java_are_left_out(tmp_path: Path, archive: str) -> None:
    software.install(str(home := tmp_path / "3.5.0-a"), "3.5.0", archive)
    assert sorted(path.name for path in home.rglob("*")) == ["lib", "opensearch-3.5.0.jar", "plugins"]
    assert software.look(str(home), "3.5.0")["actions"] == []


def test_another_version_is_refused_and_leaves_nothing(tmp_path: Path, archive: str) -> None:
    with pytest.raises(RefusedError, match=r"does not have OpenSearch 3\.4\.0"):
        software.install(str(tmp_path / "3.4.0-a"), "3.4.0", archive)
    assert list(tmp_path.iterdir()) == []
