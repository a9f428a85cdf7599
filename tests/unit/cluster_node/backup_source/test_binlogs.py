"""A node selects the binary logs after a position, and sends them as a tar archive."""

import io
import json
import tarfile
from pathlib import Path

import pytest

from cluster_node.backup_source import binlogs
from cluster_node.backup_source.engines import ENGINES
from cluster_node.backup_source.errors import RequestError
from tests.unit.cluster_node.backup_source.fake_servers import MariaDB, MySQL, Server

MARIADB, MYSQL = ENGINES["mariadb"], ENGINES["mysql"]
A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"
LOGS = {
    "b1": ("", ["9-9-1", "1-1-1"]),
    "b2": ("9-9-1,1-1-50", ["1-1-51"]),
    "b3": ("9-9-1,1-1-80", ["1-1-81"]),
    "b4": ("9-9-1,1-1-99", []),
}
LAST_LOGS = {name: LOGS[name] for name in ("b3", "b4")}
COPIED_NODE_LOGS = {"b1": ("", ["1-1-60"]), "b2": ("1-1-80", [])}  # b1 has no start position, but begins at 60
MYSQL_LOGS = {"b1": "", "b2": f"{A}:1-50", "b3": f"{A}:1-80", "b4": f"{A}:1-90:92"}


def use_server(monkeypatch: pytest.MonkeyPatch, server: Server) -> Server:
    """Make the program connect to this fake server, and return the server."""
    monkeypatch.setattr(binlogs, "connect", server)
    return server


def names(logs: binlogs.Logs | None) -> list[str]:
    return [name for name, _ in logs or ()]


@pytest.mark.parametrize(
    ("after", "expected"),
    [
        ("1-1-90", ["b3", "b4"]),
        ("1-1-80", ["b3", "b4"]),
        ("1-1-79", ["b2", "b3", "b4"]),
        ("1-1-1", ["b1", "b2", "b3", "b4"]),
    ],
)
def test_logs_begin_with_the_next_change(monkeypatch: pytest.MonkeyPatch, after: str, expected: list[str]) -> None:
    server = use_server(monkeypatch, MariaDB("9-9-1,1-1-99", LOGS))
    assert names(binlogs.logs_after(MARIADB, after)) == expected
    assert server.statements == ["FLUSH LOCAL BINARY LOGS"]


def test_the_log_is_not_closed_without_changes(monkeypatch: pytest.MonkeyPatch) -> None:
    server = use_server(monkeypatch, MariaDB("9-9-7,1-1-99", LOGS))
    assert binlogs.logs_after(MARIADB, "1-2-99") is None, "local transactions do not count"
    assert server.statements == []


@pytest.mark.parametrize(("engine", "name"), [("mariadb", "master"), ("mysql", "source")])
@pytest.mark.parametrize(
    ("clients", "status", "waits"), [("0", "ON", True), ("1", "ON", False), ("0", "OFF", False)]
)
def test_no_log_is_closed_while_commits_wait_for_a_replica(
    monkeypatch: pytest.MonkeyPatch, engine: str, name: str, clients: str, status: str, waits: bool
) -> None:
    """If commits are waiting for a replica's acknowledgement, the request is refused and the log stays open.

    Closing the log would have to wait for a replica too, and would block new replicas meanwhile.
    """
    mysql = MySQL(f"{A}:1-9", "", {"b1": "", "b2": ""})
    server = use_server(monkeypatch, MariaDB("1-1-99", LOGS) if engine == "mariadb" else mysql)
    server.status = {f"Rpl_semi_sync_{name}_clients": clients, f"Rpl_semi_sync_{name}_status": status}
    position = "1-1-90" if engine == "mariadb" else f"{A}:1-4"
    if waits:
        with pytest.raises(RequestError, match="no replica acknowledges") as raised:
            binlogs.logs_after(ENGINES[engine], position)
        assert raised.value.code == 503
    else:
        binlogs.logs_after(ENGINES[engine], position)
    assert bool(server.statements) != waits


@pytest.mark.parametrize("logs", [LAST_LOGS, COPIED_NODE_LOGS])
def test_purged_changes_are_reported(
    monkeypatch: pytest.MonkeyPatch, logs: dict[str, tuple[str, list[str]]]
) -> None:
    use_server(monkeypatch, MariaDB("1-1-99", logs))
    with pytest.raises(RequestError, match="no longer in the binary logs") as raised:
        binlogs.logs_after(MARIADB, "1-1-55")
    assert raised.value.code == 410


@pytest.mark.parametrize(
    ("logs", "position", "expected"),
    [
        (LOGS, "1-1-99", True),  # no changes since then
        (LOGS, "1-1-90", True),
        (LAST_LOGS, "1-1-90", True),
        (LAST_LOGS, "1-1-55", False),
        (COPIED_NODE_LOGS, "1-1-55", False),
        (COPIED_NODE_LOGS, "1-1-59", True),
    ],
)
def test_replication_can_continue_if_logs_have_the_next_change(
    monkeypatch: pytest.MonkeyPatch, logs: dict[str, tuple[str, list[str]]], position: str, expected: bool
) -> None:
    server = use_server(monkeypatch, MariaDB("1-1-99", logs))
    assert binlogs.has_all_changes_after(MARIADB, position) is expected
    assert server.statements == [], "standbys ask every few seconds"


@pytest.mark.parametrize(
    ("after", "expected"),
    [
        (f"{A}:1-85", ["b3", "b4"]),
        (f"{A}:1-79", ["b2", "b3", "b4"]),
        (f"{A}:1-10", ["b1", "b2", "b3", "b4"]),
        (f"{A}:1-80:82,{B}:7", ["b3", "b4"]),
    ],
)
def test_mysql_logs_begin_with_the_next_change(
    monkeypatch: pytest.MonkeyPatch, after: str, expected: list[str]
) -> None:
    use_server(monkeypatch, MySQL(f"{A}:1-90:92", "", MYSQL_LOGS))
    logs = binlogs.logs_after(MYSQL, after)
    assert names(logs) == expected
    assert logs
    assert logs[-1][1] == f"{A}:1-90:92"


def test_gtids_that_a_mysql_node_got_by_cloning_cannot_be_fetched(monkeypatch: pytest.MonkeyPatch) -> None:
    use_server(monkeypatch, MySQL(f"{A}:1-80", f"{A}:1-60", {"b1": "", "b2": f"{A}:61-80"}))
    assert binlogs.logs_after(MYSQL, f"{A}:1-60") == [("b1", f"{A}:1-60"), ("b2", f"{A}:1-80")]
    assert binlogs.logs_after(MYSQL, f"{A}:1-80") is None
    with pytest.raises(RequestError, match="no longer in the binary logs"):
        binlogs.logs_after(MYSQL, f"{A}:1-59")


def test_stream_is_a_tar(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(binlogs, "DATA_DIR", str(tmp_path))
    (tmp_path / "b1").write_bytes(b"x" * 1000)
    (tmp_path / "b2").write_bytes(b"y" * 512)
    stream = b"".join(binlogs.stream_tar([("b1", "1-1-5"), ("b2", "1-1-7"), ("b3", "1-1-9")]))
    with tarfile.open(fileobj=io.BytesIO(stream), mode="r:") as tar:
        assert tar.getnames() == ["about.json", "b1", "b2"]
        about = json.load(tar.extractfile("about.json"))  # type: ignore[arg-type]
        assert about == {"start": "1-1-5", "position": "1-1-9", "files": ["b1", "b2"]}
        assert tar.extractfile("b1").read() == b"x" * 1000  # type: ignore[union-attr]


def test_a_copied_node_of_a_second_site_does_not_hide_its_missing_logs(monkeypatch: pytest.MonkeyPatch) -> None:
    """A node that got its data from another site reports that it lacks the logs from before that transfer.

    The node's first log claims to begin after transaction 210, but the node's data was copied at transaction 411.
    """
    logs = {"b1": ("1-2-210", []), "b2": ("1-2-210", ["1-1-412"]), "b3": ("1-1-412", [])}
    server = use_server(monkeypatch, MariaDB("1-1-412", logs))
    server.from_other_site = "1-1-412"
    assert [binlogs.has_all_changes_after(MARIADB, position) for position in ("1-1-400", "1-1-411")] == [
        False,
        True,
    ]
    with pytest.raises(RequestError, match="no longer in the binary logs"):
        binlogs.logs_after(MARIADB, "1-1-400")
    assert MARIADB.knows_position(server)
    server.position = "1-2-210"  # before its first transaction
    assert not MARIADB.knows_position(server)
