"""Statements in the output of mariadb-binlog."""

import re
from collections.abc import Iterable, Iterator

from cluster_node.backup.statements import EVENT, Statement, iso_time, statement_text

GTID = re.compile(r"^GTID (\d+)-(\d+)-(\d+)")
ANNOTATION = "#Q> "  # the SQL statement that caused the row changes


def read(lines: Iterable[str], domain: int, before: str) -> Iterator[Statement]:
    """Yield the transactions of one GTID domain. `before` is the GTID position at which the lines begin."""
    gtid, at, text = "", "", list[str]()
    for line in lines:
        event = EVENT.match(line)
        begin = event and GTID.match(event[3])
        if event and begin:
            if gtid:
                yield Statement(at, gtid, before, "\n".join(text))
                before = gtid
            gtid = "-".join(begin.groups()) if int(begin[1]) == domain else ""
            at, text = iso_time(event[1], event[2]), []
        elif gtid and (part := text_of(line)):
            text.append(part)
    if gtid:
        yield Statement(at, gtid, before, "\n".join(text))


def text_of(line: str) -> str:
    """Return the part of a line that belongs to a statement."""
    return line.removeprefix(ANNOTATION).rstrip() if line.startswith(ANNOTATION) else statement_text(line)
