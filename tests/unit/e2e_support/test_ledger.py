"""Tests for how a drill (a failure test) finds out whether a database lost writes.

Writers insert rows and record each outcome in a "ledger". The "verdict" compares these records with the rows in
the database. The verdict must detect the lost, extra and altered rows that these tests introduce. If a writer
cannot know whether an insert was committed, it must record the outcome as unknown.
"""

import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pymysql
import pytest
from hypothesis import given
from hypothesis import strategies as st

from cluster_node.database import ledger
from cluster_node.database.connection import classify_error, try_insert, validate_table_name
from cluster_node.database.ledger import Ledger, Record, Row, format_table, parse_records, verdict
from cluster_node.drill.verdict import IDS_PER_WRITER, OK, REFUSED, UNKNOWN, longest_failure_streak
from tests.e2e.support.command import wait_for

NODES = ("a", "b", "c")


def row_id(writer: int, sequence: int) -> int:
    return (writer + 1) * IDS_PER_WRITER + sequence


def acknowledged_records(writers: int = 2, rows: int = 5) -> list[Record]:
    """Return records of acknowledged rows. The writers take turns, and the records are 0.1 s apart."""
    pairs = [(writer, sequence) for sequence in range(1, rows + 1) for writer in range(writers)]
    return [Record("ok", row_id(*pair), index / 10) for index, pair in enumerate(pairs)]


def rows_for(records: list[Record]) -> list[Row]:
    return [
        Row(record.number, record.number // IDS_PER_WRITER - 1, record.number % IDS_PER_WRITER)
        for record in records
    ]


def on_all_nodes(records: list[Record]) -> dict[str, list[Row]]:
    return {node: rows_for(records) for node in NODES}


ATTEMPTS = st.dictionaries(
    st.tuples(st.integers(0, 3), st.integers(1, 50)),
    st.tuples(st.sampled_from(["ok", "unknown", "refused"]), st.floats(0, 100)),
    min_size=1,
).map(lambda found: [Record(kind, row_id(*pair), moment) for pair, (kind, moment) in found.items()])


def test_a_complete_database_passes() -> None:
    result = verdict(acknowledged_records(), on_all_nodes(acknowledged_records()))
    assert result.good
    assert (result.acknowledged, result.summary, result.differences, result.order) == (10, "good", (), ())


def test_a_lost_row_is_found_with_its_node() -> None:
    rows = on_all_nodes(acknowledged_records())
    gone = rows["b"].pop(3)
    result = verdict(acknowledged_records(), rows)
    assert result.lost == {"b": (gone.number,)}
    assert result.differences == (gone.number,)
    assert result.summary == "1 lost, 1 different"
    assert not result.good


def test_a_row_lost_everywhere_counts_once() -> None:
    rows = on_all_nodes(acknowledged_records())
    gone = {node: (result.pop().number,) for node, result in rows.items()}
    result = verdict(acknowledged_records(), rows)
    assert result.lost == gone
    assert result.differences == ()
    assert result.summary == "1 lost"


def test_a_row_without_an_insert_is_a_phantom() -> None:
    rows = on_all_nodes(acknowledged_records())
    rows["c"].append(Row(row_id(7, 1), 7, 1))
    assert verdict(acknowledged_records(), rows).phantom == {"c": (row_id(7, 1),)}


def test_a_refused_row_that_exists_is_a_phantom() -> None:
    records = [*acknowledged_records(), Record("refused", row_id(0, 9), 2.0)]
    assert verdict(records, on_all_nodes(acknowledged_records())).good
    assert verdict(records, on_all_nodes(records)).phantom == {node: (row_id(0, 9),) for node in NODES}


def test_an_unknown_row_must_be_on_all_nodes_or_none() -> None:
    records = [*acknowledged_records(), Record("unknown", row_id(0, 9), 2.0)]
    assert verdict(records, on_all_nodes(acknowledged_records())).good
    assert verdict(records, on_all_nodes(records)).good
    result = verdict(records, {**on_all_nodes(acknowledged_records()), "a": rows_for(records)})
    assert (result.lost, result.phantom, result.differences) == ({}, {}, (row_id(0, 9),))
    assert not result.good


def test_an_id_that_occurs_twice_is_a_duplicate() -> None:
    rows = on_all_nodes(acknowledged_records())
    rows["a"].append(rows["a"][0])
    result = verdict(acknowledged_records(), rows)
    assert result.duplicates == {"a": (row_id(0, 1),)}
    assert result.order == ()
    assert result.summary == "1 duplicate"


def test_a_sequence_that_does_not_grow_with_the_id_is_reported() -> None:
    rows = rows_for(acknowledged_records(writers=1))
    rows[2] = rows[2]._replace(sequence=1)
    assert verdict(acknowledged_records(writers=1), {"a": rows}).order == (
        f"a: writer 0 has 1 after 2, at id {row_id(0, 3)}",
    )


def test_different_rows_with_the_same_id_are_reported() -> None:
    rows = on_all_nodes(acknowledged_records())
    rows["b"][0] = rows["b"][0]._replace(writer=5)
    assert verdict(acknowledged_records(), rows).order == (
        f"id {row_id(0, 1)}: writer 0, sequence 1 on a; writer 5, sequence 1 on b",
    )


def test_the_order_of_the_rows_does_not_matter() -> None:
    rows = on_all_nodes(acknowledged_records())
    rows["a"].reverse()
    assert verdict(acknowledged_records(), rows).good


def records_at(*moments: float, kind: str = "ok") -> list[Record]:
    return [Record(kind, row_id(0, index), moment) for index, moment in enumerate(moments)]


@pytest.mark.parametrize(
    ("records", "ended", "gap"),
    [
        (records_at(1.0, 1.5, 4.0, 4.2), 4.3, 2.5),
        (records_at(4.2, 1.0, 4.0, 1.5), 4.3, 2.5),  # over all writers, in any order
        (records_at(1.0, 1.5), 9.0, 7.5),  # no acknowledgement until the end
        (records_at(1.0, 1.5) + records_at(9.0, kind="refused"), None, 7.5),
        (records_at(1.0, 2.0) + records_at(1.5, kind="unknown"), 2.0, 1.0),  # only an acknowledgement ends a gap
        (records_at(3.0, 5.0, kind="refused"), 8.0, 5.0),  # no acknowledgement at all
        ([], None, 0.0),
        ([], 5.0, 0.0),
    ],
)
def test_the_gap_is_the_longest_time_without_an_acknowledgement(
    records: list[Record], ended: float | None, gap: float
) -> None:
    assert verdict(records, {"a": []}, ended).gap == pytest.approx(gap)


@pytest.mark.parametrize(
    ("kinds", "most"),
    [
        ([[OK, REFUSED, OK], [OK, UNKNOWN, OK]], 1),
        ([[OK, REFUSED], [UNKNOWN, OK]], 1),
        ([[OK, REFUSED, UNKNOWN, OK]], 2),
        ([[OK, OK]], 0),
        ([], 0),
    ],
)
def test_retries_of_a_client_are_counted(kinds: list[list[str]], most: int) -> None:
    tried = [
        Record(kind, row_id(writer, sequence), sequence)
        for writer, outcomes in enumerate(kinds)
        for sequence, kind in enumerate(outcomes, 1)
    ]
    assert longest_failure_streak(tried) == most


def test_a_run_without_an_acknowledged_write_fails() -> None:
    assert verdict([], {"a": []}).summary == "nothing was acknowledged"
    assert not verdict(records_at(1.0, kind="refused"), {"a": []}).good


def test_without_a_node_there_is_no_verdict() -> None:
    with pytest.raises(ValueError, match="no node"):
        verdict(acknowledged_records(), {})


@given(ATTEMPTS)
def test_a_correct_database_always_passes(records: list[Record]) -> None:
    kept = [
        record for record in records if record.kind == "ok" or (record.kind == "unknown" and record.number % 2)
    ]
    result = verdict(records, on_all_nodes(kept))
    assert result.summary in ("good", "nothing was acknowledged")
    assert result.acknowledged + result.unknown + result.refused == len(records)


@given(ATTEMPTS, st.data())
def test_every_single_loss_is_found(records: list[Record], data: st.DataObject) -> None:
    kept = [record for record in records if record.kind == "ok"]
    gone = set(data.draw(st.lists(st.sampled_from(kept)))) if kept else set()
    result = verdict(
        records, {"a": rows_for(kept), "b": rows_for([record for record in kept if record not in gone])}
    )
    assert set(result.lost.get("b", ())) == {record.number for record in gone} == set(result.differences)
    assert "a" not in result.lost


@given(ATTEMPTS, st.floats(0, 200))
def test_a_gap_is_within_the_run(records: list[Record], ended: float) -> None:
    moments = [record.timestamp for record in records]
    assert 0 <= verdict(records, {"a": []}, ended).gap <= max([*moments, ended]) - min(moments)


def test_the_table_is_plain_text() -> None:
    rows = on_all_nodes(acknowledged_records())
    rows["b"].pop()
    shown = format_table(
        [
            ("galera", "kill", verdict(acknowledged_records(), on_all_nodes(acknowledged_records()), 1.9)),
            ("async", "cut", verdict(acknowledged_records(), rows)),
        ]
    )
    assert shown.splitlines() == [
        "mode    fault  gap     lost  verdict",
        "galera  kill   1.00 s  0     good",
        "async   cut    0.10 s  1     1 lost, 1 different",
    ]


@pytest.mark.parametrize("code", [1047, 1213, 1290, 1836, 3100])
def test_errors_before_a_commit_are_refusals(code: int) -> None:
    assert classify_error(pymysql.OperationalError(code, "no")) == "refused"


@pytest.mark.parametrize(
    "error",
    [
        *(pymysql.OperationalError(code, "?") for code in (1053, 1180, 1205, 1317, 1927, 2006, 2013, 3101)),
        pymysql.IntegrityError(1062, "Duplicate entry"),
        pymysql.InterfaceError(0, ""),
        pymysql.InternalError("Packet sequence number wrong"),
        pymysql.OperationalError(),
        TimeoutError(1290),
        AttributeError("'NoneType' object has no attribute 'settimeout'"),
    ],
    ids=repr,
)
def test_ambiguous_errors_count_as_unknown(error: Exception) -> None:
    assert classify_error(error) == "unknown"


class Server:
    """A stand-in for a connection and its cursor, which returns or raises each of `answers` in turn."""

    def __init__(self, *answers: object) -> None:
        self.answers, self.seen, self.closed = list(answers), [], 0

    def cursor(self) -> "Server":
        return self

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None: ...

    def execute(self, _: str, values: tuple[Any, ...]) -> object:
        self.seen.append(values[0])
        answer = self.answers.pop(0) if self.answers else 1
        if isinstance(answer, Exception):
            raise answer
        return answer

    def close(self) -> None:
        self.closed += 1


def no_server() -> Any:
    raise ConnectionRefusedError("nobody listens")


def test_a_successful_write_keeps_the_connection() -> None:
    server: Any = Server()
    assert try_insert(server, no_server, "INSERT", (1,)).connection is server


@pytest.mark.parametrize("answer", [pymysql.OperationalError(1290, "read-only"), OSError("cut"), 0])
def test_a_failure_drops_the_connection(answer: object) -> None:
    server: Any = Server(answer)
    assert try_insert(server, no_server, "INSERT", (1,)).connection is None
    assert server.closed == 1


def test_a_failed_connection_is_a_refusal() -> None:
    assert try_insert(None, no_server, "INSERT", (1,)).kind == "refused"


def test_a_row_the_server_did_not_count_is_unknown() -> None:
    server: Any = Server(0)
    assert try_insert(server, no_server, "INSERT", (1,)).kind == "unknown"


@pytest.mark.parametrize("name", ["", "a b", "a`", "A", "1a", "a;drop"])
def test_a_table_has_a_plain_name(name: str) -> None:
    with pytest.raises(ValueError, match="plain table name"):
        validate_table_name(name)


def test_records_are_read_back_without_an_incomplete_line() -> None:
    text = "ok 7 1.500000\nunknown 8 2.0 OperationalError (2013, 'Lost')\nrefused 9 3.0 x\nok 1"
    assert parse_records(text) == [Record("ok", 7, 1.5), Record("unknown", 8, 2.0), Record("refused", 9, 3.0)]


LedgerFactory = Callable[..., Ledger]


@pytest.fixture
def make_ledger(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> LedgerFactory:
    """Return a ledger factory. Each connection attempt gets the next given server, or fails if none remains."""

    def factory(*servers: Server, **options: Any) -> Ledger:
        waiting = list(servers)
        monkeypatch.setattr(ledger, "connect", lambda *_: waiting.pop(0) if waiting else no_server())
        options = {"writers": 1, "pause": 0.001, **options}
        return Ledger("db", 3306, "me", "hush", "proof", None, tmp_path / "account", **options)

    return factory


def test_every_attempt_has_a_unique_id_and_is_recorded(make_ledger: LedgerFactory) -> None:
    servers = [Server(1, 1, OSError("cut")), Server(pymysql.OperationalError(1047, "wsrep")), Server(), Server()]
    with make_ledger(*servers, writers=2) as writers:
        writers.wait_for(20, 10)
    sent = [item for server in servers for item in server.seen]
    records = writers.records()
    tried = [item.number for item in records if item.kind != "refused"]
    assert len(sent) == len(set(sent)) > 20
    assert set(tried) < set(sent) <= {item.number for item in records}
    assert sum(item.kind == "ok" for item in records) == writers.acknowledged
    assert [item.kind for item in records].count("unknown") == 1
    assert {item // IDS_PER_WRITER for item in sent} == {1, 2}


def test_an_acknowledgement_is_on_disk_before_the_next_row_is_sent(
    make_ledger: LedgerFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    server, synced = Server(), []
    monkeypatch.setattr(ledger.os, "fsync", lambda _: synced.append(len(server.seen)))
    with make_ledger(server) as writers:
        writers.wait_for(5, 10)
    assert synced == list(range(1, len(server.seen) + 1))


def test_waiting_times_out_with_the_last_error(make_ledger: LedgerFactory) -> None:
    with make_ledger() as writers:
        wait_for("the first refusal", writers.records, 60)
        with pytest.raises(TimeoutError, match="0 of 1 rows .* nobody listens"):
            writers.wait_for(1, 0.1)
    assert {record.kind for record in writers.records()} == {"refused"}


def test_a_used_folder_is_not_used_again(make_ledger: LedgerFactory) -> None:
    with make_ledger(Server()) as writers:
        writers.wait_for(1, 10)
    with pytest.raises(FileExistsError):
        make_ledger(Server()).start()


def test_an_error_of_the_record_file_is_raised(
    make_ledger: LedgerFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(_: int) -> None:
        raise OSError("disk full")

    monkeypatch.setattr(ledger.os, "fsync", full)
    writers = make_ledger(Server())
    writers.start()
    with pytest.raises(TimeoutError, match="disk full"):
        writers.wait_for(1, 0.5)
    with pytest.raises(RuntimeError, match="could not record its results"):
        writers.stop()


class SlowServer(Server):
    """A server that replies only when the test allows it."""

    def __init__(self) -> None:
        super().__init__()
        self.asked, self.go = threading.Event(), threading.Event()

    def execute(self, statement: str, values: tuple[Any, ...]) -> object:
        self.asked.set()
        assert self.go.wait(10)
        return super().execute(statement, values)


def test_a_writer_that_does_not_stop_is_an_error(
    make_ledger: LedgerFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    slow = SlowServer()
    writers = make_ledger(slow)
    writers.start()
    assert slow.asked.wait(10)
    monkeypatch.setattr(ledger, "JOIN_TIMEOUT", 0.05)
    with pytest.raises(RuntimeError, match="did not end"):
        writers.stop()
    assert writers.ended is None
    slow.go.set()
    monkeypatch.setattr(ledger, "JOIN_TIMEOUT", 10.0)
    writers.stop()
    assert [record.kind for record in writers.records()] == ["ok"]


def test_the_password_is_not_shown(make_ledger: LedgerFactory) -> None:
    assert "hush" not in repr(make_ledger())
