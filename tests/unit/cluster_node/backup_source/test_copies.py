"""A node makes only one backup ("copy") of its database at a time, and no copy leaves files behind."""

import contextlib
from pathlib import Path
from types import SimpleNamespace

import pymysql
import pytest

from cluster_node.backup_source import copies, mariadb, mysql, mysql_clone, state
from cluster_node.backup_source.engines import ENGINES
from cluster_node.backup_source.errors import RequestError
from cluster_node.backup_source.table_digests import digest_query


def test_failed_start_does_not_block_the_next_copy(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """After a copy has failed to start, the next copy can start.

    Here the start fails because the data files are missing, as they are while a restore replaces them.
    """
    monkeypatch.setattr(copies, "RUN", str(tmp_path))
    monkeypatch.setattr(mariadb, "BACKUP_COMMAND", ["true"])
    engine = ENGINES["mariadb"]

    def missing() -> str:
        raise RequestError("the data files cannot be read", 503)

    monkeypatch.setattr(copies, "data_files_id", missing)
    for _ in range(2):
        with pytest.raises(RequestError, match="cannot be read"):
            copies.Copy(engine, "r1", 0, 0).__enter__()
    monkeypatch.setattr(copies, "data_files_id", lambda: "x")
    with copies.Copy(engine, "r2", 0, 0), pytest.raises(RequestError, match="already sending a copy"):
        copies.Copy(engine, "r3", 0, 0).__enter__()


def test_missing_data_files_at_the_end_are_reported(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """If the data files disappear during a copy, the stored result of the copy reports that.

    The error cannot be sent as the response, because the stream has already started.
    """
    monkeypatch.setattr(copies, "RUN", str(tmp_path))
    monkeypatch.setattr(mariadb, "BACKUP_COMMAND", ["true"])
    monkeypatch.setattr(copies, "data_files_id", lambda: "x")
    with copies.Copy(ENGINES["mariadb"], "r4", 0, 0) as copy:
        monkeypatch.setattr(state, "DATA_DIR", str(tmp_path / "gone"))
        monkeypatch.setattr(copies, "data_files_id", state.data_files_id)
        assert list(copy.chunks()) == []
    assert not copies.get_result("r4")["whole"]
    assert "the data files cannot be read" in copies.get_result("r4")["why"]


@pytest.mark.parametrize("exists", [False, True])
def test_leftovers_of_a_killed_copy_are_removed(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, exists: bool
) -> None:
    """The cleanup removes the files of a killed copy, and kills the MySQL connection that was making the copy.

    Otherwise the server would continue to write the copy.
    """
    folder = tmp_path / "copy"
    monkeypatch.setattr(mysql_clone, "CLONE_DIR", str(folder))
    if exists:
        folder.mkdir()
        (folder / "ibdata1").write_bytes(b"x")
    running, statements = [{"ID": 42}], []

    def execute(sql: str) -> None:
        statements.append(sql)
        running.clear()

    server = SimpleNamespace(rows=lambda _: list(running), execute=execute)
    monkeypatch.setattr(mysql, "connect", lambda _: contextlib.nullcontext(server))
    ENGINES["mysql"].remove_leftovers()
    assert not folder.exists()
    assert statements == (["KILL 42"] if exists else [])


def test_leftovers_are_removed_when_the_server_is_back(monkeypatch: pytest.MonkeyPatch) -> None:
    """The cleanup is retried until the server answers. It is skipped while a copy is running."""
    attempts, timers = [], []
    monkeypatch.setattr(copies.threading.Timer, "start", lambda timer: timers.append(timer))

    def remove_leftovers() -> None:
        attempts.append(1)
        if len(attempts) < 3:
            raise pymysql.OperationalError(2003, "the server does not answer")

    engine = SimpleNamespace(remove_leftovers=remove_leftovers)
    copies.remove_leftovers(engine)  # type: ignore[arg-type]
    for _ in range(2):
        timer = timers.pop()
        timer.function(*timer.args)
    assert (len(attempts), timers) == (3, [])
    attempts.clear()
    with copies.COPY_LOCK:
        copies.remove_leftovers_if_idle(engine)  # type: ignore[arg-type]
    assert attempts == []


@pytest.mark.parametrize("prefix", ["xtrabackup_", "mariadb_backup_"], ids=["10.11", "11.8"])
def test_a_mariadb_copy_has_lsn_and_position(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, prefix: str) -> None:
    """A copy's LSN and position are read from mariabackup's files, whose names differ between releases."""
    (tmp_path / f"{prefix}checkpoints").write_text("from_lsn = 0\nto_lsn = 45552\n")
    (tmp_path / f"{prefix}info").write_text("binlog_pos = filename 'binlog.000002', position '342'\n")
    server = SimpleNamespace(value=lambda *args: args[-1])
    monkeypatch.setattr(mariadb, "connect", lambda _: contextlib.nullcontext(server))
    description = ENGINES["mariadb"].describe_copy(str(tmp_path))
    assert (description["to_lsn"], description["position"]) == (45552, "342")


@pytest.mark.parametrize(("engine", "function"), [("mariadb", "MD5({})"), ("mysql", "SHA2({}, 256)")])
def test_the_digest_of_a_table_hashes_each_value_separately(engine: str, function: str) -> None:
    """The query hashes each value of a row directly, and then hashes the joined results.

    Values are not converted with HEX first, because HEX would round numbers and double the size of texts.
    """
    sql = digest_query(ENGINES[engine], "shop", "or`ders", [("price", "decimal"), ("weight", "float")])
    price, weight = function.format("`price`"), function.format("`weight` + 0e0")
    row = function.format(f"CONCAT_WS('/', COALESCE({price}, 'NULL'), COALESCE({weight}, 'NULL'))")
    assert f"CONV(LEFT({row}, 15)" in sql
    assert sql.endswith("FROM `shop`.`or``ders`")
