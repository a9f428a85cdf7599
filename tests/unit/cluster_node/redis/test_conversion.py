"""The data files of Redis are converted so that Valkey can read them."""

import os
import pwd
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from cluster_node.redis import conversion
from tests.unit.cluster_node.redis.test_state_files import SETTINGS

DATA = b"keys and values"
OLD, NEW = b"REDIS0012" + DATA + b"checksum", b"REDIS0011" + DATA + bytes(8)


def test_all_snapshots_get_an_rdb_version_that_valkey_supports(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Both dump.rdb and the snapshot with which the append-only file begins are converted."""
    monkeypatch.setattr(conversion.pwd, "getpwnam", lambda _: pwd.getpwuid(os.getuid()))
    state = tmp_path / "sessions"
    paths = [state / "dump.rdb", state / "appendonlydir/appendonly.aof.1.base.rdb"]
    for path in paths:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(OLD)
    settings = SETTINGS._replace(state=str(state))
    conversion.adopt_data_files(settings)
    assert [path.read_bytes() for path in paths] == [OLD] * 2
    for _ in range(2):
        conversion.adopt_data_files(settings._replace(engine="valkey"))
        assert [path.read_bytes() for path in paths] == [NEW] * 2


@pytest.mark.parametrize(("running", "saves"), [("redis_version", True), ("valkey_version", False)])
def test_a_server_saves_its_position_only_if_the_engine_changes(
    monkeypatch: pytest.MonkeyPatch, running: str, saves: bool
) -> None:
    calls = []

    class Server:
        def info(self, _section: str) -> dict[str, str]:
            return {running: "8"}

        def call(self, *args: Any) -> None:
            calls.append(args[0])

    @contextmanager
    def connect(*_: Any) -> Iterator[Server]:
        yield Server()

    monkeypatch.setattr(conversion, "Connection", connect)
    monkeypatch.setattr(conversion, "save_snapshot", lambda _: calls.append("save"))
    conversion.save_for_other_engine(SETTINGS._replace(engine="valkey"))
    assert calls == (["CLIENT", "save", "CONFIG", "CONFIG"] if saves else [])
