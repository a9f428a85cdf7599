"""Tests for SQL dumps: their options, source node and command. The dump file appears only if the dump succeeds."""

import io
import os
import stat
import subprocess
import sys
import time
import zlib
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Event
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.restore.dump_stream import (
    TRAILER,
    ReceivedDump,
    atomic_file,
    dump_program,
    receive,
)
from cluster_cli.operations.backups.dump import (
    DumpResult,
    dump_command,
    list_tables,
    load_command,
    new_dump_path,
    node_to_dump,
    progress_reporter,
    selected_tables,
    suitable_nodes,
)
from cluster_cli.runs.run import Run
from tests.unit.control.database.test_operation import TOPOLOGY, FakeDatabase, synced

TABLES = {"shop": ["orders", "items"], "books": ["orders"], "empty": []}
LOCAL_PYTHON = [sys.executable, "-I", "-"]  # instead of SSH
SQL = b"-- SET GLOBAL gtid_slave_pos='7-1-42,8-2-9';\nINSERT INTO t VALUES (1);\n" + TRAILER + b" on 2026-05-04\n"


@dataclass
class DatabaseWithTopology(FakeDatabase):
    """A database with its topology.

    Attributes:
        clients: The number of application connections of each server. Unlisted servers do not respond.
    """

    workspace: Any = field(default_factory=lambda: SimpleNamespace(topology=TOPOLOGY))
    clients: dict[str, int] = field(default_factory=dict)

    def query(self, node: str, _sql: str) -> list[list[str]]:
        if node not in self.clients:
            raise ClusterError("it does not answer")
        return [[str(self.clients[node])]]


def database_status(primary: str | None, **replicas: dict[str, Any]) -> dict[str, Any]:
    """Return a database's entry in the status document."""
    nodes = {name: {"state": "Synced"} for name in ("db1", "db2", "db3", "db4")} | {"db4": {"state": None}}
    return {
        "primary": primary,
        "replicas": {name: {"running": True, **replica} for name, replica in replicas.items()},
        "nodes": nodes,
    }


@pytest.mark.parametrize(
    ("status", "nodes"),
    [
        (database_status("db1", db2={"lag_seconds": 9}, db3={"lag_seconds": 1}), ["db3", "db2"]),
        (database_status("db1", db2={"lag_seconds": 99}, db3={"lag_seconds": None}), ["db3"]),
        (database_status("db1", db2={"lag_seconds": 99}, db3={"lag_seconds": 55}), ["db3"]),
        (database_status("db1", db2={"delay_seconds": 3600, "lag_seconds": 0}, db3={"lag_seconds": 7}), ["db3"]),
        (database_status("db1", db2={"running": False}, db3={"delay_seconds": 3600}), ["db1"]),
        (database_status(None, db2={"running": False}), []),
    ],
)
def test_dumps_come_from_replicas_or_else_from_the_primary(status: dict[str, Any], nodes: list[str]) -> None:
    assert suitable_nodes(status) == nodes


def test_a_selected_node_only_needs_a_running_server() -> None:
    status = database_status("db1", db2={"running": False, "delay_seconds": 3600})
    assert [suitable_nodes(status, name) for name in ("db1", "db2", "db4")] == [["db1"], ["db2"], []]


def test_a_node_that_cannot_be_dumped_is_refused_with_the_reason() -> None:
    healthy = cast(
        "LiveDatabase",
        DatabaseWithTopology({"db1": synced(), "db2": synced(3), "db3": synced()}, clients={"db2": 7, "db3": 0}),
    )
    assert node_to_dump(healthy, None) == "db3"
    assert (
        node_to_dump(
            cast("LiveDatabase", DatabaseWithTopology({"db1": synced(), "db2": synced(3), "db3": None})), None
        )
        == "db2"
    )
    degraded = cast("LiveDatabase", DatabaseWithTopology({"db1": synced(), "db2": None, "db3": None}))
    assert node_to_dump(degraded, None) == "db1"
    with pytest.raises(ClusterError, match="db3 cannot be dumped") as raised:
        node_to_dump(degraded, "db3")
    assert "db3: the server does not answer" in raised.value.why
    with pytest.raises(ClusterError, match="db9 is not a node of database main") as raised:
        node_to_dump(degraded, "db9")
    assert raised.value.code == Exit.USAGE
    with pytest.raises(ClusterError, match="no node can be dumped"):
        node_to_dump(cast("LiveDatabase", DatabaseWithTopology(dict.fromkeys(("db1", "db2", "db3")))), None)


@pytest.mark.parametrize(
    ("schemas", "tables", "expected"),
    [
        ((), (), (("books", "empty", "shop"), ())),
        (("shop", "books", "shop"), (), (("shop", "books"), ())),
        ((), ("shop.items", "shop.orders"), (("shop",), ("shop.items", "shop.orders"))),
    ],
)
def test_the_options_select_schemas_and_tables(
    schemas: tuple[str, ...], tables: tuple[str, ...], expected: object
) -> None:
    assert selected_tables(TABLES, schemas, tables) == expected


@pytest.mark.parametrize(
    ("schemas", "tables", "what", "hint"),
    [
        (("shopp",), (), 'there is no schema "shopp"', 'did you mean "shop"?'),
        (("mysql",), (), 'there is no schema "mysql"', "books, empty, shop"),
        ((), ("shop.order",), 'there is no table "shop.order"', 'did you mean "shop.orders"?'),
        ((), ("orders",), 'there is no table "orders"', "shop.orders"),
        ((), ("shop.orders", "books.orders"), "in the same schema", "--schema books --schema shop"),
        (("shop",), ("shop.orders",), "cannot be combined", "separate dumps for the schemas and for the tables"),
    ],
)
def test_missing_and_inconsistent_tables_are_refused(
    schemas: tuple[str, ...], tables: tuple[str, ...], what: str, hint: str
) -> None:
    with pytest.raises(ClusterError, match=what) as raised:
        selected_tables(TABLES, schemas, tables)
    assert hint in raised.value.hint
    assert raised.value.code == Exit.USAGE


def test_a_server_without_schemas_has_nothing_to_dump() -> None:
    with pytest.raises(ClusterError, match="nothing to dump"):
        selected_tables({}, (), ())


def test_empty_schemas_are_listed() -> None:
    class FakeLive:
        def query(self, _node: str, _sql: str, seconds: float) -> list[list[str]]:
            assert seconds > 10
            return [["empty", ""], ["shop", ""], ["shop", "orders"], ["shop", "a.b"]]

    schemas = list_tables(cast("LiveDatabase", FakeLive()), "db1")
    assert schemas == {"empty": [], "shop": ["orders", "a.b"]}
    assert selected_tables(schemas, (), ("shop.a.b",)) == (("shop",), ("shop.a.b",))
    assert dump_command("mariadb", ["shop"], ["shop.a.b"])[-2:] == ["shop", "a.b"]


def test_the_dump_command_is_consistent_and_has_no_password() -> None:
    assert dump_command("mariadb", ("books", "shop"), ()) == [
        *("mariadb-dump", "--no-defaults", "--skip-ssl", "--single-transaction", "--master-data=2", "--gtid"),
        *("--default-character-set=utf8mb4", "--routines", "--events", "--triggers", "--databases"),
        *("--", "books", "shop"),
    ]
    assert dump_command("mysql", ("shop",), ("shop.items", "shop.orders")) == [
        *("mysqldump", "--no-defaults", "--single-transaction", "--source-data=2", "--set-gtid-purged=COMMENTED"),
        *("--default-character-set=utf8mb4", "--triggers", "--", "shop", "items", "orders"),
    ]


def test_the_suggested_load_command_pipes_the_dump_into_db_shell() -> None:
    file = Path("/d/my dump.sql.gz")
    assert load_command(file, "main", (), "shop") == "zcat '/d/my dump.sql.gz' | cluster db shell main -C shop"
    command = load_command(Path("/d/t.sql.gz"), "main", ("shop",), "")
    assert command == "(echo 'USE `shop`;'; zcat /d/t.sql.gz) | cluster db shell main -C ."


def test_the_path_of_the_dump_is_checked(
    tmp_path: Path,
) -> None:
    name = new_dump_path(tmp_path, "main").name
    assert name.startswith("main-20")
    assert name.endswith("Z.sql.gz")
    assert new_dump_path(tmp_path / "x.sql.gz", "main") == tmp_path / "x.sql.gz"
    (tmp_path / "old.sql.gz").touch()
    for invalid, message in (
        ("x.sql", "does not end in .gz"),
        ("no/x.sql.gz", "no directory"),
        ("old.sql.gz", "already exists"),
    ):
        with pytest.raises(ClusterError, match=message) as raised:
            new_dump_path(tmp_path / invalid, "main")
        assert raised.value.code == Exit.USAGE


def test_the_result_has_all_details() -> None:
    result = DumpResult(
        "main", "db2", "7-1-42", ("shop",), ("shop.orders",), "/d/x.sql.gz", 1200, 5_000_000, 2.5, "load"
    )
    assert str(result) == (
        "dumped shop.orders of main from db2 at 7-1-42: 5 MB of SQL in 2.5 s, compressed to 1 kB in /d/x.sql.gz"
    )
    assert '"sql_bytes": 5000000' in result.as_json()


@pytest.mark.parametrize(
    ("head", "position"),
    [
        (
            b"--\n-- GTID to start replication from\n--\n\n-- SET GLOBAL gtid_slave_pos='0-1-2,3-4-5';\n",
            "0-1-2,3-4-5",
        ),
        (b"/* SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'ab-c:1-5,\nde-f:1-3';*/\n", "ab-c:1-5,de-f:1-3"),
        (b"/* SET @@GLOBAL.GTID_PURGED='+ab-c:1-5';*/\n", "ab-c:1-5"),
        (b"CREATE TABLE x (y int);\n", ""),
    ],
)
def test_the_gtid_position_is_read_from_the_dump(head: bytes, position: str) -> None:
    assert ReceivedDump(head=head).position == position
    assert ReceivedDump(head=b"-- MariaDB dump\n", tail=b"(2);\n" + head).position == position
    assert (
        ReceivedDump(tail=b"INSERT INTO t VALUES ('SET GLOBAL gtid_slave_pos=\\'7-7-7\\'');\n" + head).position
        == position
    )


def run_dump(script: str, rate: float | None = None, argv: list[str] | None = None) -> tuple[bytes, ReceivedDump]:
    """Run a shell command in place of the engine's dump program, and return the result."""
    file, command = io.BytesIO(), ["sh", "-c", script]
    received = receive(argv or LOCAL_PYTHON, dump_program(command, rate), file, lambda _sql, _packed: None)
    return zlib.decompress(file.getvalue(), 31), received


def cat_command(tmp_path: Path, text: bytes) -> str:
    (tmp_path / "sql").write_bytes(text)
    return f"cat '{tmp_path / 'sql'}'"


def test_a_dump_arrives_complete(tmp_path: Path) -> None:
    text = SQL.replace(b"(1)", b"(1),(" + os.urandom(300_000).hex().encode() + b")")
    content, received = run_dump(cat_command(tmp_path, text))
    assert content == text
    assert (received.size, received.position, received.is_complete) == (len(text), "7-1-42,8-2-9", True)
    assert 0 < received.compressed_size < len(text)


def test_a_loaded_dump_is_replicated(tmp_path: Path) -> None:
    line = b"SET @@SESSION.SQL_LOG_BIN= 0;\n"
    content, _ = run_dump(cat_command(tmp_path, b"-- MySQL dump\n" + line + SQL))
    assert content == b"-- MySQL dump\n-- " + line + SQL


@pytest.mark.parametrize(
    ("after", "why"),
    [
        ("; echo 'Error 2013: Lost connection' >&2; exit 3", "Error 2013"),
        ("; kill -KILL $$", "exit code 247"),  # -9, as Python reports it
        ("| head -c 60", "the line that marks"),
    ],
)
def test_an_incomplete_dump_is_an_error(tmp_path: Path, after: str, why: str) -> None:
    with pytest.raises(ClusterError, match="the dump is incomplete") as raised:
        run_dump(cat_command(tmp_path, SQL) + after)
    assert why in raised.value.why


@pytest.mark.parametrize(
    ("script", "why", "code"),
    [
        ("echo no route >&2; exit 255", "no route", Exit.UNREACHABLE),
        ("cat >&2; echo noise", "incorrect header", Exit.FAILED),
        ("exec 0<&-; exit 0", "the line that marks", Exit.FAILED),
    ],
)
def test_an_invalid_stream_is_an_error(script: str, why: str, code: Exit) -> None:
    with pytest.raises(ClusterError, match="the dump is incomplete") as raised:
        run_dump("true", argv=["sh", "-c", script])
    assert why in raised.value.why
    assert raised.value.code == code


def test_a_missing_program_is_not_reported_as_a_write_error(tmp_path: Path) -> None:
    with pytest.raises(ClusterError, match="no-ssh cannot be started"), atomic_file(tmp_path / "x.sql.gz") as file:
        receive(["no-ssh"], "", file, lambda _sql, _packed: None)


def test_the_rate_is_limited(tmp_path: Path) -> None:
    start = time.monotonic()
    run_dump(cat_command(tmp_path, SQL), rate=len(SQL) / 0.5)
    assert time.monotonic() - start > 0.45


def test_a_complete_file_gets_its_name_and_private_permissions(tmp_path: Path) -> None:
    target = tmp_path / "x.sql.gz"
    with atomic_file(target) as file:
        file.write(b"all")
        assert not target.exists()
        (draft,) = tmp_path.iterdir()
        assert draft.name.startswith(".x.sql.gz.")
        assert draft.suffix == ".part"
    assert target.read_bytes() == b"all"
    assert stat.S_IMODE(target.stat().st_mode) == 0o600
    assert list(tmp_path.iterdir()) == [target]


@pytest.mark.parametrize("error", [KeyboardInterrupt, ClusterError("the dump broke off")])
def test_an_interrupted_dump_leaves_no_file(tmp_path: Path, error: Any) -> None:
    def write_and_fail() -> None:
        with atomic_file(tmp_path / "x.sql.gz") as file:
            file.write(b"half")
            raise error

    with pytest.raises((KeyboardInterrupt, ClusterError)):
        write_and_fail()
    assert list(tmp_path.iterdir()) == []


def test_a_file_created_in_the_meantime_is_kept(tmp_path: Path) -> None:
    target = tmp_path / "x.sql.gz"

    def create_concurrently() -> None:
        with atomic_file(target):
            target.write_bytes(b"another's")

    with pytest.raises(ClusterError, match="already exists"):
        create_concurrently()
    assert [(path, path.read_bytes()) for path in tmp_path.iterdir()] == [(target, b"another's")]


def test_a_full_disk_is_reported(tmp_path: Path) -> None:
    def fill_disk() -> None:
        with atomic_file(tmp_path / "x.sql.gz"):
            raise OSError(28, "No space left on device")

    with pytest.raises(ClusterError, match="cannot be written") as raised:
        fill_disk()
    assert "No space left" in raised.value.why
    assert list(tmp_path.iterdir()) == []


def test_the_dump_program_exits_if_its_reader_is_killed(tmp_path: Path) -> None:
    pid_file = tmp_path / "pid"
    script = dump_program(["sh", "-c", f"echo $$ > {pid_file}.new; mv {pid_file}.new {pid_file}; exec yes"], None)
    with subprocess.Popen(
        LOCAL_PYTHON, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as process:
        assert process.stdin
        assert process.stdout
        process.stdin.write(script.encode())
        process.stdin.close()
        while not pid_file.exists():
            process.stdout.read1(1 << 16)  # type: ignore[attr-defined]
        process.stdout.close()
        assert process.wait(30) != 0
    pid = int(pid_file.read_text())
    deadline = time.monotonic() + 10
    while Path(f"/proc/{pid}").exists():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def test_progress_is_reported_at_intervals() -> None:
    events: list[Event] = []

    class FakeRun:
        emit = staticmethod(events.append)

    times = iter([0.0, 0.5, 1.2, 1.9, 500.0, 505.0, 511.0])
    report = progress_reporter(cast("Run", FakeRun()), "db2", lambda: next(times))
    for _ in range(6):
        report(3_000_000, 1_000_000)
    assert [cast("Any", event).text.split(",")[0] for event in events] == ["3 MB of SQL"] * 3
    assert cast("Any", events[0]).text.endswith("2 MB/s")
