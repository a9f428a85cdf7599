"""Parse the statements in the output of mysqlbinlog.

The SQL that caused row changes is printed after the event `Rows_query`, with "# " before each line. The log has
that event only if binlog_rows_query_log_events was on (see MySQL's manual).
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from cluster_node.backup.statements import EVENT, Statement, iso_time, statement_text
from cluster_node.mysql.gtid_sets import GtidSet, Intervals, merge_intervals

NEXT_GTID = re.compile(r"^SET @@SESSION\.GTID_NEXT= *'(\S+):(\d+)'")
COMMENT, OFFSET = "# ", re.compile(r"^# at \d+$")


@dataclass
class Transaction:
    """A transaction that is being read.

    Attributes:
        source: The UUID in the transaction's GTID.
        number: The sequence number in the transaction's GTID.
        event: The header of the event that was read last.
        changes_rows: Whether the transaction changes rows.
    """

    at: str = ""
    source: str = ""
    number: int = 0
    event: str = ""
    changes_rows: bool = False
    text: list[str] = field(default_factory=list)


def parse_statements(lines: Iterable[str], before: str) -> Iterator[Statement]:
    """Yield the transactions that have statements or change rows. Skip those in the GTID set `before`."""
    seen_gtids, current = dict(GtidSet.parse(before).parts), Transaction()
    for line in lines:
        if event := EVENT.match(line):
            current.event = event[3]
            if current.event.startswith("GTID"):
                yield from finish_transaction(current, seen_gtids)
                current = Transaction(iso_time(event[1], event[2]))
            current.changes_rows |= current.event.startswith("Table_map")
        elif gtid := NEXT_GTID.match(line):
            current.source, current.number = gtid[1].lower(), int(gtid[2])
        elif part := extract_sql(line, current.event):
            current.text.append(part)
    yield from finish_transaction(current, seen_gtids)


def finish_transaction(transaction: Transaction, seen_gtids: dict[str, Intervals]) -> Iterator[Statement]:
    """Yield a finished transaction, and add its GTID to `seen_gtids`. Do neither if the GTID is already there."""
    source, number = transaction.source, transaction.number
    intervals = seen_gtids.get(source, ())
    if not source or any(first <= number <= last for first, last in intervals):
        return
    if transaction.text or transaction.changes_rows:
        yield Statement(
            transaction.at, f"{source}:{number}", GtidSet(seen_gtids).compact(), "\n".join(transaction.text)
        )
    seen_gtids[source] = merge_intervals([*intervals, (number, number)])


def extract_sql(line: str, event: str) -> str:
    """Return the part of a line that belongs to a statement. `event` is the event that contains the line."""
    if event.startswith("Rows_query"):
        return line.removeprefix(COMMENT).rstrip() if line.startswith(COMMENT) and not OFFSET.match(line) else ""
    return statement_text(line)
