"""Select the lines of a unit's log that explain why the unit failed.

Ansible modules use this file too, through a link in `module_utils`. It must import only the standard library.
"""

from __future__ import annotations

import json
import re

LAST_LINES, ERROR_LINES = 8, 4  # the second limit applies to each pattern of ERRORS
JOURNAL_OPTIONS = ("-n", "1000", "--no-pager", "-o", "cat")
# The first pattern matches likely causes, so that a flood of other errors does not displace them.
ERRORS = (
    re.compile(
        r"\b(fatal|panic|emerg|crit|critical|denied|not permitted|no such file|no space|already in use"
        r"|read-only file system|failed at step|oom.kill(er)?|caused by)\b| C \| ",
        re.IGNORECASE,
    ),
    re.compile(
        r"(error|exception)\b|\b(err|alert|failed|failure|cannot|can't|could not|unable|invalid|unknown)\b| E \| ",
        re.IGNORECASE,
    ),
)
SYSTEMD_RESULT = re.compile(r"^Failed to start |: Failed with result |process exited, code=")  # names no cause
SYSTEMD_JOB = re.compile(r"(?:^|: )(Starting|Started|Reloading|Scheduled restart) (?:\S+\.service\b|job)")
# Pairs of systemd's messages in which the second continues the start that the first belongs to.
SAME_START = {("Scheduled restart", "Starting"), ("Scheduled restart", "Started"), ("Starting", "Started")}


def excerpt(log: str) -> str:
    """Return the errors since the last start or reload, and the log's last lines, without repetitions.

    The last lines alone often lack the error, because systemd has already restarted the unit.

    Args:
        log: The output of journalctl with JOURNAL_OPTIONS.
    """
    lines = [message for line in log.splitlines() if (message := log_message(line))]
    start = last_start(lines)
    newest = sorted({re.sub(r"\d+", "0", line): number for number, line in enumerate(lines)}.values())
    candidates = [number for number in newest if number >= start and not SYSTEMD_RESULT.search(lines[number])]
    shown = set(newest[-LAST_LINES:])
    for pattern in ERRORS:
        shown.update([number for number in candidates if pattern.search(lines[number])][-ERROR_LINES:])
    return "\n".join(lines[number] for number in sorted(shown))


def last_start(lines: list[str]) -> int:
    """Return the index of the line of the last start or reload. Automatic restarts do not count."""
    start, previous = 0, ""
    for number, line in enumerate(lines):
        if match := SYSTEMD_JOB.search(line):
            if match[1] != "Scheduled restart" and (previous, match[1]) not in SAME_START:
                start = number
            previous = match[1]
    return start


def log_message(line: str) -> str:
    """Shorten one of etcd's JSON log lines to its message and error. A severe line also keeps its level.

    Returns "" for etcd's lines with the level `info`. Lines in other formats are returned unchanged.
    """
    try:
        record = json.loads(line)
    except ValueError:
        return "" if re.match(r"\S+ \S+ I \| ", line) else line
    if not isinstance(record, dict) or "msg" not in record:
        return line
    if record.get("level") == "info":
        return ""
    keys = ("msg", "error") if record.get("level") == "warn" else ("level", "msg", "error")
    return ": ".join(str(record[key]) for key in keys if key in record)
