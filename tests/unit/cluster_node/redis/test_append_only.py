"""Turning the append-only log on or off never leaves files from which a server would start with older data."""

import os
from pathlib import Path
from typing import Any

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import append_only
from cluster_node.redis.connection import AnswerError
from cluster_node.redis.start import log_lines
from tests.unit.cluster_node.redis.test_state_files import SETTINGS


class Server:
    """A server that refuses the first change because it is loading, and takes three queries to write its log."""

    def __init__(self, setting: str, status: str = "ok") -> None:
        self.setting, self.status, self.is_loading, self.queries_left = setting, status, setting == "no", 0
        self.calls: list[str] = []

    def call(self, *args: str) -> list[str]:
        if args[1] == "SET" and self.is_loading:
            self.is_loading = False
            raise AnswerError("LOADING Redis is loading the dataset in memory")
        if args[1] != "GET":
            self.calls.append(args[-1])
            self.queries_left = 3
        return ["appendonly", self.setting]

    def info(self, _section: str) -> dict[str, str]:
        self.queries_left -= 1
        writing = {"aof_rewrite_in_progress": str(int(self.queries_left > 0)), "aof_rewrite_scheduled": "0"}
        return {**writing, "aof_last_bgrewrite_status": self.status}


@pytest.fixture
def manifest(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(append_only, "PERIOD", 0)
    monkeypatch.setattr(append_only, "save_snapshot", lambda server: server.calls.append("save"))
    path = tmp_path / "appendonlydir/appendonly.aof.manifest"
    path.parent.mkdir()
    path.touch()
    return path


def apply(server: Any, manifest: Path, *, on: bool) -> None:
    settings = SETTINGS._replace(state=str(manifest.parents[1]), append_only=on)
    append_only.apply_append_only(server, settings, takes_snapshots=not on)


def test_a_new_log_replaces_an_outdated_one_and_is_waited_for(manifest: Path) -> None:
    server = Server("no")
    apply(server, manifest, on=True)
    assert (server.calls, manifest.exists()) == (["yes"], False)
    assert server.queries_left <= 0


def test_a_log_that_cannot_be_written_is_an_error(manifest: Path) -> None:
    server = Server("no", status="err")
    with pytest.raises(RefusedError, match="could not write its append-only log"):
        apply(server, manifest, on=True)
    assert server.calls == ["yes", "no", "REWRITE"]


def test_a_snapshot_is_saved_before_the_log_ends(manifest: Path) -> None:
    server = Server("yes")
    apply(server, manifest, on=False)
    assert (server.calls, manifest.exists()) == (["save", "no", "REWRITE"], False)


def test_a_log_in_use_is_left_alone(manifest: Path) -> None:
    server = Server("yes")
    apply(server, manifest, on=True)
    assert (server.calls, manifest.exists()) == ([], True)


@pytest.mark.parametrize(("saved_at", "lines"), [(1, ["appendonly yes"]), (3, [])])
def test_a_server_loads_the_newer_of_log_and_snapshot(manifest: Path, saved_at: int, lines: list[str]) -> None:
    snapshot = manifest.parents[1] / "dump.rdb"
    snapshot.touch()
    os.utime(snapshot, (saved_at, saved_at))
    os.utime(manifest, (2, 2))
    assert log_lines(SETTINGS._replace(state=str(snapshot.parent), append_only=True), []) == lines
