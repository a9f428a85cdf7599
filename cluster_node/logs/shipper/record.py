"""Parse a stored log line into a record."""

import calendar
import hashlib
import re
import time
from dataclasses import dataclass

LINE = re.compile(
    r"(?P<at>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?)\+00:00 (?P<node>\S+) (?P<service>\S+) (?P<severity>\S+) "
    r"(?P<uid>\S+) (?P<speaker>\S+)\[(?P<pid>[^\]]*)\]: ?(?P<message>.*)",
    re.DOTALL,
)
FIELDS = ("node", "service", "severity", "uid", "speaker", "pid", "message")


@dataclass(frozen=True)
class Record:
    """A log record.

    Attributes:
        stream: "logs" or "security".
        at: The time in UTC, in ISO 8601 format without a time zone.
        speaker: The name of the program that logged the record.
        text: The whole stored line.
    """

    stream: str
    at: str
    node: str
    service: str
    severity: str
    uid: str
    speaker: str
    pid: str
    message: str
    text: str

    @property
    def seconds(self) -> int:
        """The time of the record in whole seconds since the epoch."""
        return calendar.timegm(time.strptime(self.at[:19], "%Y-%m-%dT%H:%M:%S"))

    @property
    def nanoseconds(self) -> int:
        """The time of the record in nanoseconds since the epoch."""
        return self.seconds * 10**9 + int(self.at[20:29].ljust(9, "0"))

    def digest(self, cluster: str) -> str:
        """Return a 160-bit id that is the same on all receivers."""
        return hashlib.sha256(f"{cluster}\n{self.stream}\n{self.text}".encode()).hexdigest()[:40]


def parse(stream: str, text: str) -> Record | None:
    """Parse a line into a record. Return None if the line is incomplete, for example after rsyslog was killed."""
    match = LINE.fullmatch(text)
    try:
        record = Record(stream=stream, text=text, **match.groupdict()) if match else None
        return record if record and record.seconds else None
    except ValueError:  # the date is invalid
        return None
