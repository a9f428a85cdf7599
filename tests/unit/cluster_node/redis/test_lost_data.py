"""A primary that has lost its files does not start while a replica has keys."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from cluster_node.redis import lost_data
from cluster_node.redis.servers import ServerState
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
