"""A primary that has lost its files does not start while a replica has keys."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from cluster_node.redis import lost_data, start
from cluster_node.redis.servers import ServerState
from cluster_node.redis.state_files import SERVER_FILE
from tests.unit.cluster_node.redis.test_state_files import C1, C2, SETTINGS


@pytest.mark.parametrize(
    ("own_file", "save", "expected"), [("other", "60 1", ["c2"]), ("dump.rdb", "60 1", []), ("other", "", [])]
)
def test_a_replica_with_keys_succeeds_a_primary_without_files(monkeypatch, tmp_path, own_file, save, expected):
    (tmp_path / own_file).touch()
    promotable = []

    def connect(_login, address, _port):
        keys = {"db0": "keys=3"} if address == C2 else {}
        return nullcontext(SimpleNamespace(info=lambda _: keys, call=lambda *_: promotable.append(address)))

    restarted = ServerState(C1, linked=False, synced=False, offset=0, replicas=0)
    monkeypatch.setattr(lost_data, "query_servers", lambda _: {"c2": restarted, "c3": restarted})
    monkeypatch.setattr(lost_data, "read_config", lambda _: {"save": save})
    monkeypatch.setattr(lost_data, "Connection", connect)
    assert lost_data.nominate_replicas(SETTINGS._replace(state=str(tmp_path))) == expected
    assert promotable == [C2] * len(expected)


@pytest.mark.parametrize(
    ("size", "keys", "is_kept"), [(5000, {}, True), (5000, {"db0": "keys=3"}, False), (172, {}, False)]
)
def test_a_starting_replica_keeps_its_files_if_the_primary_is_empty(monkeypatch, tmp_path, size, keys, is_kept):
    (folder := tmp_path / "sessions").mkdir()
    (folder / "dump.rdb").write_bytes(b"x" * size)
    (folder / SERVER_FILE).write_text(f"replicaof {C2} 6379\n")
    monkeypatch.setattr(lost_data, "Connection", lambda *_: nullcontext(SimpleNamespace(info=lambda _: keys)))
    monkeypatch.setattr(start, "primary", lambda _: C2)
    monkeypatch.setattr(start, "write_lines", lambda *_: None)
    monkeypatch.setattr(start, "adopt_data_files", lambda _: None)
    start.choose_role(SETTINGS._replace(state=str(folder)))
    assert (tmp_path / "sessions.as-primary/dump.rdb").exists() == is_kept
