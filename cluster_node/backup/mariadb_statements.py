"""Parse the statements in the output of mariadb-binlog."""

import re
from collections.abc import Iterable, Iterator

from cluster_node.backup.statements import EVENT, Statement, iso_time, statement_text

GTID = re.compile(r"^GTID (\d+)-(\d+)-(\d+)")
ANNOTATION = "#Q> "  # precedes the SQL statement that caused the row changes


def parse_statements(lines: Iterable[str], domain: int, before: str) -> Iterator[Statement]:
    """Yield the transactions of one GTID domain. `before` is the GTID position at which the lines begin."""
    gtid, timestamp, text = "", "", list[str]()
    for line in lines:
        event = EVENT.match(line)
        gtid_match = event and GTID.match(event[3])
        if event and gtid_match:
            if gtid:
                yield Statement(timestamp, gtid, before, "\n".join(text))
                before = gtid
            gtid = "-".join(gtid_match.groups()) if int(gtid_match[1]) == domain else ""
            timestamp, text = iso_time(event[1], event[2]), []
        elif gtid and (part := extract_sql(line)):
            text.append(part)
    if gtid:
        yield Statement(timestamp, gtid, before, "\n".join(text))


def extract_sql(line: str) -> str:
    """Return the part of a line that belongs to a statement."""
    return line.removeprefix(ANNOTATION).rstrip() if line.startswith(ANNOTATION) else statement_text(line)
