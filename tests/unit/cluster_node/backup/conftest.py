"""Fixtures that move the backup program's directories to a temporary directory, and fake its repository."""

import itertools
from pathlib import Path

import pytest

from cluster_node.backup import file_copies, file_sets, results, settings, temporary_folder
from tests.unit.cluster_node.backup.fake_repository import FakeRepository


@pytest.fixture(autouse=True)
def folders(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(settings, "LOCKS_DIR", str(tmp_path / "locks"))
    monkeypatch.setattr(temporary_folder, "SCRATCH_DIR", str(tmp_path / "scratch"))
    monkeypatch.setattr(file_copies, "VERSIONS_DIR", str(tmp_path / "versions"))
    numbers = itertools.count()  # backups in tests follow each other within a second
    monkeypatch.setattr(file_sets, "format_id_time", lambda _: next(numbers))
    for name in ("STATE_FILE", "METRICS_FILE"):
        monkeypatch.setattr(results, name, str(tmp_path / name))


@pytest.fixture
def repository() -> FakeRepository:
    return FakeRepository()
