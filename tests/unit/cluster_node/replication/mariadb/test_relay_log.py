"""The relay log is read as one log, and its last complete transaction is found."""

import struct
from pathlib import Path

import pytest

from cluster_node.replication.mariadb.joined_log import FORMAT_DESCRIPTION, MAGIC, ROTATE, joined
from cluster_node.replication.mariadb.relay_log import last_complete

HEADER = "#270109 17:56:27 server id 1  end_log_pos 900 CRC32 0x6d2a41f0 \t"
FIRST = [f"{HEADER}GTID 7-1-4 trans", "START TRANSACTION", f"{HEADER}Xid = 34", "COMMIT/*!*/;"]
QUERY = f"{HEADER}Query\tthread_id=4"


@pytest.mark.parametrize(
    ("lines", "last"),
    [
        ([], "7-1-4"),
        ([f"{HEADER}GTID 7-1-5 ddl", QUERY, "create table t (i int)"], "7-1-5"),
        ([f"{HEADER}GTID 7-1-5", "START TRANSACTION", QUERY, "COMMIT"], "7-1-5"),
        ([f"{HEADER}GTID 7-1-5 ddl"], "7-1-4"),
        (
            [f"{HEADER}GTID 7-1-5 trans", "START TRANSACTION", QUERY, "ROLLBACK /* added by mysqlbinlog */;"],
            "7-1-4",
        ),
    ],
)
def test_an_incomplete_transaction_does_not_count(lines: list[str], last: str) -> None:
    assert last_complete(f"{line}\n".encode() for line in (*FIRST, *lines)) == last


def event(kind: int, body: bytes = b"") -> bytes:
    return struct.pack("<IBIIIH", 0, kind, 1, 19 + len(body), 0, 0) + body


def test_nothing_comes_between_the_events_of_a_statement_in_two_files(tmp_path: Path) -> None:
    start, rotate, table, rows = event(FORMAT_DESCRIPTION), event(ROTATE), event(19, b"table"), event(23, b"rows")
    first, second = tmp_path / "1", tmp_path / "2"
    first.write_bytes(MAGIC + start + rotate + start + table + rotate)
    second.write_bytes(MAGIC + start + start + rows + rows[:-1])  # a crash has cut off the last event
    assert b"".join(joined([str(first), str(second)])) == MAGIC + start + start + table + rows
