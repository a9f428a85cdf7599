"""Restored files that cannot be deleted are reported, because they would otherwise fill the disk unnoticed."""

import errno
import shutil
from pathlib import Path
from typing import Any

import pytest

from cluster_node.backup import restored_files
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup.fake_repository import FakeRepository


def discard(repository: Any) -> None:
    restored_files.discard({}, {"name": "main", "engine": "mariadb"}, repository)


def test_remaining_files_are_reported(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, repository: FakeRepository
) -> None:
    monkeypatch.setattr(restored_files, "SCRATCH_DIR", str(tmp_path))
    data = tmp_path / "main-look" / "0"
    data.mkdir(parents=True)

    def refuse(_path: str, ignore_errors: bool = False) -> None:
        if not ignore_errors:
            raise OSError(errno.EPERM, "Operation not permitted", str(data))

    with monkeypatch.context() as patched:
        patched.setattr(shutil, "rmtree", refuse)
        with pytest.raises(RefusedError, match="0 cannot be deleted: Operation not permitted"):
            discard(repository)
    discard(repository)
    assert not data.exists()
    discard(repository)  # nothing is left to delete
