"""The recorded digests of the files that `cluster` wrote to a node."""

import json
from pathlib import Path

import pytest
from ansible_collections.cluster.core.plugins.module_utils import file_digests, ledger


@pytest.fixture
def digests_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    folder = tmp_path / "cluster"
    monkeypatch.setattr(ledger, "FOLDER", str(folder))
    monkeypatch.setattr(file_digests, "DIGESTS", str(folder / "files.json"))
    return folder / "files.json"


def test_the_last_digest_of_each_file_is_recorded(digests_file: Path) -> None:
    file_digests.record_digests({"/etc/a": "1", "/etc/b": "2"})
    file_digests.record_digests({"/etc/b": "3", "/etc/c": None})
    assert json.loads(digests_file.read_text()) == {"/etc/a": "1", "/etc/b": "3"}
    file_digests.record_digests({"/etc/a": None})
    assert json.loads(digests_file.read_text()) == {"/etc/b": "3"}
    assert digests_file.parent.stat().st_mode & 0o777 == 0o700


def test_unchanged_digests_are_not_written_again(digests_file: Path) -> None:
    file_digests.record_digests({"/etc/a": "1"})
    before = digests_file.stat().st_ino
    file_digests.record_digests({"/etc/a": "1", "/etc/b": None})
    assert digests_file.stat().st_ino == before


def test_an_incomplete_record_is_replaced(digests_file: Path) -> None:
    file_digests.record_digests({"/etc/a": "1"})
    digests_file.write_text("{")
    file_digests.record_digests({"/etc/b": "2"})
    assert json.loads(digests_file.read_text()) == {"/etc/b": "2"}
