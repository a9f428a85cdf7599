"""Statements in printed binary logs, and what the formats of both engines have in common."""

import re
from dataclasses import dataclass
from datetime import datetime

EVENT = re.compile(r"^#(\d{6}) +(\d+:\d\d:\d\d) server id \d+ +end_log_pos \d+(?: CRC32 \S+)?\s+(\S.*)$")
DELIMITER = "/*!*/;"
SESSION = re.compile(r"^(use |SET |START TRANSACTION|BEGIN|COMMIT|ROLLBACK|DELIMITER|/\*|#|$)", re.IGNORECASE)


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
    """Return the SQL in a line, or "" for the comments and session commands that the binlog tool adds."""
    line = line.strip().removesuffix(DELIMITER).strip()
    return "" if SESSION.match(line) else line


def iso_time(day: str, time: str) -> str:
    """Return a printed date and time in the format of ISO 8601."""
    return datetime.strptime(f"{day} {time}", "%y%m%d %H:%M:%S").isoformat()
