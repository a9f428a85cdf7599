"""A starting server chooses whether to be the primary or a replica."""

import socket
from functools import partial
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import start
from cluster_node.redis.connection import AnswerError, UnreachableError
from cluster_node.redis.servers import ServerState, query_server
from cluster_node.redis.settings import Settings
from tests.unit.cluster_node.redis.test_state_files import C1, C2, C3, NODES, SETTINGS


def config_after_start(
    monkeypatch: pytest.MonkeyPatch, folder: Path, primaries: list[str], *, synced: bool, log: bool = True
) -> str:
    """Return the configuration lines of c1 after its start.

    Args:
        primaries: The primary that the Sentinels report at each successive query.
    """
    settings = Settings("s", "redis", C1, 6379, NODES, NODES, str(folder), "", "", False, "", "cluster", [])
    (folder / "server.conf").write_text("dir /data\nappendonly yes\n")
    if log:
        (folder / "appendonlydir").mkdir()
        (folder / "appendonlydir/appendonly.aof.manifest").touch()
    monkeypatch.setattr(start, "adopt_data_files", lambda _: None)
    replica = ServerState(follows=C1, linked=False, synced=synced, offset=0, replicas=0)
    monkeypatch.setattr(start, "PERIOD", 0)
    monkeypatch.setattr(start, "nominate_replicas", lambda _: [])
    monkeypatch.setattr(start, "primary", lambda _: primaries.pop(0) if len(primaries) > 1 else primaries[0])
    monkeypatch.setattr(start, "query_server", lambda *_: replica)
    monkeypatch.setattr(
        start, "write_lines", lambda _, path, lines: path.write_text("".join(f"{x}\n" for x in lines))
    )
    start.choose_role(settings)
    return (folder / "server.conf").read_text()


def test_a_crashed_primary_waits_for_its_successor(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    lines = config_after_start(monkeypatch, tmp_path, [C1, C1, C2], synced=True)
    assert lines == f"appendonly yes\nreplicaof {C2} 6379\nreplica-priority 0\n"


def test_a_former_primary_keeps_its_files(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "data").mkdir()
    (tmp_path / "data/dump.rdb").write_text("keys")
    config_after_start(monkeypatch, tmp_path / "data", [C2], synced=True)
    assert [path.read_text() for path in tmp_path.glob("data.*/dump.rdb")] == ["keys"]


def test_a_primary_starts_if_no_replica_has_newer_data(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    assert config_after_start(monkeypatch, tmp_path, [C1], synced=False) == "appendonly yes\n"


def test_a_primary_does_not_start_without_a_majority(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(start, "FAILOVER_SECONDS", 0.1)
    with pytest.raises(RefusedError, match="newer data"):
        config_after_start(monkeypatch, tmp_path, [C1], synced=True)


def test_a_server_starts_even_if_no_sentinel_responds(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """No Sentinel responds if all nodes are new, or if all nodes start at the same time."""
    assert config_after_start(monkeypatch, tmp_path, [""], synced=False) == "appendonly yes\n"


def test_a_primary_waits_for_its_replicas_if_no_sentinel_responds(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    assert (
        config_after_start(monkeypatch, tmp_path, ["", "", C2], synced=True)
        == f"appendonly yes\nreplicaof {C2} 6379\nreplica-priority 0\n"
    )


@pytest.mark.parametrize(
    ("errors", "sentinel", "awaited"),
    [
        ((TimeoutError(), TimeoutError()), True, ["c2", "c3"]),
        ((ConnectionRefusedError(), TimeoutError()), True, ["c3"]),
        ((AnswerError("max number of clients reached"), UnreachableError()), True, ["c2"]),
        ((UnreachableError(), UnreachableError()), False, ["c2", "c3"]),
        ((UnreachableError(), UnreachableError()), True, []),
        ((ConnectionRefusedError(), UnreachableError()), False, []),
        ((ConnectionRefusedError(), ConnectionRefusedError()), False, []),
    ],
)
def test_an_unresponsive_replica_is_awaited_only_if_it_could_have_newer_data(
    monkeypatch: pytest.MonkeyPatch, errors: tuple[Exception, ...], sentinel: bool, awaited: list[str]
) -> None:
    def failing(_: Settings, address: str) -> ServerState:
        raise errors[(C2, C3).index(address)]

    monkeypatch.setattr(start, "query_server", failing)
    monkeypatch.setattr(start, "reaches_a_sentinel", lambda _: sentinel)
    assert list(start.peers_possibly_ahead(SETTINGS)) == awaited


def test_a_blocked_server_differs_from_a_stopped_one(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(start, "query_server", partial(query_server, seconds=0.05))
    with socket.create_server(("127.0.0.1", 0)) as blocked:
        settings = SETTINGS._replace(port=blocked.getsockname()[1])
        assert start.peer_state(settings, "127.0.0.1") is start.PeerState.SILENT
    assert start.peer_state(settings, "127.0.0.1") is start.PeerState.NOT_AHEAD


def test_a_server_without_an_append_only_file_reads_its_snapshot(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    assert (
        config_after_start(monkeypatch, tmp_path, [C2], synced=True, log=False)
        == f"replicaof {C2} 6379\nreplica-priority 0\n"
    )
