"""Provide the code that the parsers for mariadb-binlog and mysqlbinlog share."""

import re
from dataclasses import dataclass
from datetime import datetime

EVENT = re.compile(r"^#(\d{6}) +(\d+:\d\d:\d\d) server id \d+ +end_log_pos \d+(?: CRC32 \S+)?\s+(\S.*)$")
DELIMITER = "/*!*/;"
# Lines that the binlog tool adds and that do not end with DELIMITER.
GENERATED_LINE = re.compile(
    r"#.*|DELIMITER \S+|/\*!\d+ SET .*\*/;|START TRANSACTION|BEGIN|COMMIT|ROLLBACK( /\*.*\*/;)?"
)


@dataclass(frozen=True)
class Statement:
    """The statements of one transaction.

    Attributes:
        at: The time of the transaction in UTC.
        before: The GTID position just before the transaction.
    """

    at: str
    gtid: str
    before: str
    text: str


def statement_text(line: str) -> str:
    """Return the SQL in a line, or "" for the comments and session commands that the binlog tool adds.

    The tool ends its own commands with DELIMITER. After a client's statement, the tool prints DELIMITER on a
    separate line. Lines that end with DELIMITER can therefore be dropped.
    """
    line = line.strip()
    return "" if line.endswith(DELIMITER) or GENERATED_LINE.fullmatch(line) else line


def iso_time(day: str, time: str) -> str:
    """Convert a date and time that the binlog tool printed to ISO 8601."""
    return datetime.strptime(f"{day} {time}", "%y%m%d %H:%M:%S").isoformat()
