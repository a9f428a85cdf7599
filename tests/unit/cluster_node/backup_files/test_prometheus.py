"""A copy of a Prometheus database is complete unless Prometheus compacted the database during the copy."""

from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path

import pytest

from cluster_node.backup_files.trees import Files
from cluster_node.base.errors import RefusedError


@pytest.fixture
def database(tmp_path: Path) -> Path:
    """Create the files of a Prometheus database, and return its directory."""
    folder = tmp_path / "prometheus" / "metrics2"
    files = ("01A/meta.json", "01A/chunks/000001", "chunks_head/000002", "wal/00000003", "wal/00000004")
    for file in map(folder.joinpath, (*files, "wal/checkpoint.00000002/00000000", "lock")):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch()
    return folder


def grow(folder: Path) -> None:
    for file in ("chunks_head/000003", "wal/00000005", "queries.active"):
        (folder / file).touch()


def compact(folder: Path) -> None:
    (folder / "01B").mkdir()
    (folder / "01B/meta.json").touch()


@pytest.mark.parametrize(
    ("change", "complete"),
    [
        (grow, True),
        (compact, False),
        (lambda folder: (folder / "01A/meta.json").unlink(), False),
        (lambda folder: (folder / "chunks_head/000002").unlink(), False),
        (lambda folder: (folder / "wal/00000003").unlink(), False),
        (lambda folder: (folder / "wal/checkpoint.00000002").rename(folder / "wal/checkpoint.00000003"), False),
    ],
)
def test_compaction_is_detected(database: Path, change: Callable[[Path], None], complete: bool) -> None:
    for path in (database, database.parent):
        files = Files([str(path)])
        assert f"{database}/01A/meta.json"[1:] in [member.name for member in files.members([*files.versions()])]
    names = [*files.versions()]
    change(database)
    with nullcontext() if complete else pytest.raises(RefusedError, match="compacted"):
        list(files.members(names))
