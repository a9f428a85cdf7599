"""Parse log records from log receivers and journals, and format them for output."""

import json
import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from typing import Any

SCHEMA_VERSION = 1
SEVERITIES = ("emerg", "alert", "crit", "err", "warning", "notice", "info", "debug")  # RFC 5424, section 6.2.1
PRIORITIES = {str(number): name for number, name in enumerate(SEVERITIES)}
JOURNAL_FIELDS = (  # the journal fields that are read; see systemd.journal-fields(7)
    "MESSAGE",
    "PRIORITY",
    "SYSLOG_IDENTIFIER",
    "UNIT",
    "_COMM",
    "_PID",
    "_SYSTEMD_UNIT",
    "_TRANSPORT",
    "_UID",
)
RECEIVER_LINE = re.compile(
    r"(?P<at>\S+) (?P<node>\S+) (?P<service>\S+) (?P<severity>\S+) (?P<uid>\S+) "
    r"(?P<speaker>\S+)\[(?P<pid>[^\]]*)\]: ?(?P<message>.*)"
)
UNIT_NAME_PART = r"[0-9.]*[A-Za-z_][A-Za-z0-9_.]*"
UNIT_PATTERN = re.compile(rf"({UNIT_NAME_PART}(?:-{UNIT_NAME_PART})*)(-[0-9]+)*(@.*)?\.service")


@dataclass(frozen=True, order=True)
class Record:
    """A log record.

    Attributes:
        at: The time in UTC, in a format that can be sorted as text.
        uid: The user ID of the process that logged the record, or "-" if it is unknown.
        speaker: The name of that process, or its syslog identifier.
        pid: The ID of that process, or "-" if it is unknown.
    """

    at: str
    node: str
    service: str
    severity: str
    uid: str
    speaker: str
    pid: str
    message: str

    def as_text(self) -> str:
        """Return the record in the format of journalctl."""
        speaker = self.speaker if self.pid == "-" else f"{self.speaker}[{self.pid}]"
        return f"{self.at} {self.node} {speaker}: {self.message}"

    def as_json(self) -> str:
        """Return the record as one line of JSON."""
        return json.dumps({"schema_version": SCHEMA_VERSION, **asdict(self)})


def parse_receiver_line(line: str) -> Record | None:
    """Parse a line of a log receiver. Return None if it is invalid."""
    match = RECEIVER_LINE.fullmatch(line.rstrip("\n"))
    return Record(**match.groupdict()) if match else None


def parse_journal_entry(node: str, row: Mapping[str, Any]) -> Record:
    """Convert a journal entry in JSON to a record."""
    seconds = int(row["__REALTIME_TIMESTAMP"]) / 1e6
    return Record(
        at=datetime.fromtimestamp(seconds, UTC).isoformat(timespec="microseconds"),
        node=node,
        service=service_name(row),
        severity=PRIORITIES.get(field_text(row.get("PRIORITY")), "info"),
        uid=str(row.get("_UID", "-")),
        speaker=field_text(row.get("SYSLOG_IDENTIFIER") or row.get("_COMM") or "-"),
        pid=str(row.get("_PID", "-")),
        message=field_text(row.get("MESSAGE")),
    )


def field_text(value: Any) -> str:
    """Return the text of a journal field.

    journalctl prints a value that is not UTF-8 as a list of bytes, and a repeated field as a list of values.
    """
    if not isinstance(value, list):
        return "" if value is None else str(value)
    if all(isinstance(item, int) for item in value):
        return bytes(value).decode(errors="replace")
    return " ".join(map(field_text, value))


def service_name(row: Mapping[str, Any]) -> str:
    """Return the service that logged a journal entry, or the service that an entry from systemd is about.

    The rules match those in the template sender.conf.j2 of the role `logs`.
    """
    unit = str(row.get("_SYSTEMD_UNIT", ""))
    if unit == "init.scope" and row.get("UNIT"):
        unit = str(row["UNIT"])
    if row.get("_TRANSPORT") == "kernel":
        return "kernel"
    for kind in ("session", "run"):
        if unit.startswith(f"{kind}-"):
            return kind
    if row.get("_SYSTEMD_UNIT") == "init.scope" and not unit.endswith(".service"):
        return "systemd"
    match = UNIT_PATTERN.fullmatch(unit)
    return match[1] if match else "other"
