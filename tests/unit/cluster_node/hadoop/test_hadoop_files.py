"""Which files a snapshot of HDFS takes, which archives are installed, and which directories count as foreign."""

import tarfile
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.hadoop import existing, preparation, snapshots

JOURNAL = ["VERSION", "edits_01-04", "edits_05-09", "edits_10-12", "edits_inprogress_13"]


def test_a_snapshot_has_all_segments_after_the_image() -> None:
    assert snapshots.segments_after(JOURNAL, 4) == JOURNAL[2:]


def test_a_segment_that_a_crash_left_open_gives_way_to_its_complete_copy() -> None:
    assert snapshots.segments_after([*JOURNAL, "edits_inprogress_05"], 4) == JOURNAL[2:]


@pytest.mark.parametrize("instead", [[], ["edits_inprogress_10"]])
def test_a_journal_with_a_gap_gives_no_snapshot(instead: list[str]) -> None:
    with pytest.raises(RefusedError, match="gap"):
        snapshots.segments_after([*JOURNAL[:3], *instead, JOURNAL[4]], 4)


def install(root: Path, content: str, version: str) -> None:
    """Install an archive that has the layout of Apache's."""
    with tarfile.open(root / "archive", "w:gz") as archive:
        for name in (f"share/hadoop/hdfs/hadoop-hdfs-{content}.jar", "share/doc/index.html"):
            archive.addfile(tarfile.TarInfo(f"hadoop-{content}/{name}"))
    preparation.install(str(root / version), version, str(root / "archive"))


def test_the_version_in_use_stays_until_the_next_installation(tmp_path: Path) -> None:
    for version in ("3.5.0", "3.5.1", "3.5.2"):
        install(tmp_path, version, version)
    assert sorted(path.name for path in tmp_path.iterdir()) == ["3.5.1", "3.5.2", "current"]
    assert [path.name for path in (tmp_path / "current/share").iterdir()] == ["hadoop"]
    assert (tmp_path / "current").resolve().name == "3.5.2"


def test_an_archive_of_another_version_leaves_nothing(tmp_path: Path) -> None:
    with pytest.raises(RefusedError, match=r"does not have Hadoop 3\.5\.0"):
        install(tmp_path, "3.4.1", "3.5.0")
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    ("names", "is_foreign"), [(["lost+found"], False), (["current", ".cluster"], False), (["current"], True)]
)
def test_a_directory_with_other_content_is_foreign(tmp_path: Path, names: list[str], is_foreign: bool) -> None:
    for name in names:
        (tmp_path / name).mkdir()
    assert (str(tmp_path) in existing.foreign_paths([str(tmp_path)])) == is_foreign
