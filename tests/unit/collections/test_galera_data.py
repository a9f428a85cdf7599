"""Moving a Galera node's old data away if its data directory is a mount point."""

import os
from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.cluster.core.plugins.module_utils import galera_data

ENTRIES = {"grastate.dat", "ibdata1", "mysql", "shop", "stock"}


@pytest.fixture
def data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(galera_data, "DATA", str(tmp_path))
    monkeypatch.setattr(os.path, "ismount", lambda _: True)
    for name in ENTRIES:
        (tmp_path / name).write_text(name)
    return tmp_path


def test_partial_data_never_looks_complete(data: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    states: list[set[str]] = []
    rename: Callable[[str, str], None] = os.rename

    def rename_and_record(source: str, target: str) -> None:
        rename(source, target)
        states.append({path.name for path in data.iterdir()} & ENTRIES)

    monkeypatch.setattr(os, "rename", rename_and_record)
    galera_data.restore_data(galera_data.set_aside())
    assert set() in states
    assert states[-1] == ENTRIES
    assert all(state >= ENTRIES - galera_data.MARKERS for state in states if state & galera_data.MARKERS)
