"""A snapshot of Grafana's database has only committed rows, is checked, and can be put back."""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.grafana import snapshots


@pytest.fixture(params=["DELETE", "WAL"])
def snapshot(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Return the directory of a snapshot that was written during another connection's transaction."""
    monkeypatch.setattr(snapshots, "DATABASE", str(tmp_path / "live.db"))
    (folder := tmp_path / "snapshot").mkdir()
    with closing(sqlite3.connect(snapshots.DATABASE)) as live:
        live.executescript(
            f"PRAGMA journal_mode = {request.param}; CREATE TABLE dashboard (title);"
            "INSERT INTO dashboard VALUES ('a'), ('b');"
        )
        live.execute("INSERT INTO dashboard VALUES ('not committed')")
        snapshots.write(str(folder))
    return str(folder)


def test_a_snapshot_passes_and_is_put_back(snapshot: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    owners: list[tuple[str, ...]] = []
    monkeypatch.setattr(shutil, "chown", lambda _, *names: owners.append(names))
    assert (snapshots.count(), snapshots.prove(snapshot)) == (2, {"entries": 2, "compared": 2})
    snapshots.put(snapshot, f"{tmp_path}/target")
    with snapshots.reading(f"{tmp_path}/target{snapshots.DATABASE}") as database:
        assert database.execute("SELECT title FROM dashboard").fetchall() == [("a",), ("b",)]
    assert owners == [("grafana", "grafana")]


def test_a_snapshot_that_lacks_a_row_fails(snapshot: str) -> None:
    with closing(sqlite3.connect(f"{snapshot}/grafana.db")) as database, database:
        database.execute("DELETE FROM dashboard WHERE title = 'a'")
    with pytest.raises(RefusedError, match="table dashboard"):
        snapshots.prove(snapshot)
