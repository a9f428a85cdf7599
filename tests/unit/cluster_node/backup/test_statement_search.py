"""Binary logs with any bytes are searched and shown."""

from pathlib import Path

import pytest

from cluster_node.backup import galera, mysql_statements
from cluster_node.backup.restore_steps import printed_lines
from cluster_node.backup.statement_search import printable
from cluster_node.base.errors import RefusedError

HEADER = b"#261129  7:10:01 server id 7  end_log_pos 276 CRC32 0x11 \t"


def test_a_statement_with_any_bytes_is_found_whole(tmp_path: Path) -> None:
    log = tmp_path / "log"
    gtid = b"GTID\nSET @@SESSION.GTID_NEXT= '6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0de:9'/*!*/;\n"
    log.write_bytes(
        HEADER + gtid + HEADER + b"Rows_query\n# UPDATE t SET v = '\x8c\r\x1b[2J\xc3\xa9' WHERE id = 4\n"
    )
    (statement,) = mysql_statements.parse_statements(printed_lines(["cat"], [str(log)], "log"), "")
    assert printable(statement.text) == r"UPDATE t SET v = '\x8c\x0d\x1b[2Jé' WHERE id = 4"


def test_the_error_of_the_binlog_tool_is_reported() -> None:
    with pytest.raises(RefusedError, match="b1 cannot be read: ERROR: bad event"):
        list(printed_lines(["sh", "-c", r"printf 'ERROR: bad event \214' >&2; exit 1"], [], "b1"))


def test_text_in_a_statement_is_not_taken_for_a_position() -> None:
    lines = [HEADER.decode() + "GTID 9-7-10 trans", "#Q> INSERT 'see GTID 9-7-99'", HEADER.decode() + "Xid = 13"]
    assert galera.find_last_seqno([*lines, "#Q> the wiki says Xid = 77"], 9) == ("9-7-10", 13)
