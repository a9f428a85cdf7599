"""Both kinds of archives give the same installation, and a wrong one leaves nothing behind."""

import tarfile
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.spark.software import install

APACHE = ("RELEASE", "jars/spark-core_2.13-4.3.0.jar", "python/lib/py4j.zip", "python/pyspark/shell.py")
PYSPARK = ("deps/jars/spark-core_2.13-4.3.0.jar", "lib/py4j.zip", "pyspark/shell.py")


def archive(root: Path, names: tuple[str, ...]) -> str:
    with tarfile.open(root / "archive", "w:gz") as files:
        for name in names:
            files.addfile(tarfile.TarInfo(f"spark/{name}"))
    return str(root / "archive")


@pytest.mark.parametrize("names", [APACHE, PYSPARK])
def test_an_archive_is_installed(tmp_path: Path, names: tuple[str, ...]) -> None:
    install(str(home := tmp_path / "4.3.0-a"), "4.3.0", archive(tmp_path, names))
    assert {str(path.relative_to(home)) for path in home.rglob("*") if path.is_file()} == {*APACHE}
    assert list(tmp_path.iterdir()) == [home]


def test_another_version_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RefusedError, match=r"does not have Spark 4\.1\.0"):
        install(str(tmp_path / "4.1.0-a"), "4.1.0", archive(tmp_path, APACHE))
    assert list(tmp_path.iterdir()) == []


def test_the_previous_installation_stays_for_running_jobs(tmp_path: Path) -> None:
    for name in ("4.3.0-a", "4.3.0-b", "4.3.0-c"):
        install(str(tmp_path / name), "4.3.0", archive(tmp_path, APACHE))
    assert sorted(path.name for path in tmp_path.iterdir()) == ["4.3.0-b", "4.3.0-c"]
