"""Print the logs that this node has received, sorted by time. Each line is a record:

TIME NODE SERVICE SEVERITY UID SPEAKER[PID]: MESSAGE

Times are in UTC, so that they sort as text.

Exit codes:
  0  success
  2  the arguments are wrong
  3  this node receives no logs at the moment
"""

import argparse
import gzip
import os
import select
import subprocess
import sys
import time
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timezone
from itertools import groupby
from pathlib import Path

STORED = {"logs": Path("/var/log/cluster/logs"), "security": Path("/var/log/cluster/security")}
UNIT = "cluster-log-receiver"  # also the name of the account that it runs as
INITIAL_RECORDS = 20  # records that --follow prints at the start; journalctl prints 10
INTERVAL = 0.5  # seconds between two reads with --follow
CLOCK_DIFFERENCE = 60  # seconds by which a node's clock can be ahead; a margin for skipping old files


def main() -> int:
    """Print the requested records."""
    try:
        return show(arguments(sys.argv[1:]))
    except (BrokenPipeError, KeyboardInterrupt):
        os._exit(0)


def arguments(words: list[str]) -> argparse.Namespace:
    """Return the parsed arguments."""
    parser = argparse.ArgumentParser(description="Print the logs that this node has received, sorted by time.")
    parser.add_argument("--since", default="-10min")
    parser.add_argument("--until", default="")
    parser.add_argument("--node", action="append", default=[])
    parser.add_argument("--service", action="append", default=[])
    parser.add_argument("--security", action="store_true")
    parser.add_argument("--follow", action="store_true")
    return parser.parse_args(words)


def show(options: argparse.Namespace) -> int:
    """Print the records that match the arguments."""
    if not is_receiving():
        print(f"{UNIT} takes no logs now", file=sys.stderr)
        return 3
    try:
        after = seconds(options.since)
        until = timestamp(seconds(options.until)) if options.until else ""
    except ValueError as error:
        print(error, file=sys.stderr)
        return 2
    services = tuple(map(service_name, options.service))
    query = Query(timestamp(after), until, tuple(options.node), services, options.security)
    if options.follow:
        follow(query, STORED, after)
    else:
        sys.stdout.writelines(records(query, STORED, after))
    return 0


def is_receiving() -> bool:
    """Return whether rsyslog is receiving logs. While it is not, the sending nodes keep their logs."""
    words = ["pgrep", "-x", "-u", UNIT, "rsyslogd"]
    return subprocess.run(words, stdout=subprocess.DEVNULL, check=False).returncode == 0


def seconds(text: str) -> float:
    """Convert a time in journalctl's format to seconds since the epoch. Raise ValueError if it is invalid."""
    words = ["systemd-analyze", "timestamp", "--", text]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    moments = [line.split("@")[1] for line in done.stdout.splitlines() if "UNIX seconds: @" in line]
    if not moments:
        raise ValueError(f"{text!r} is not a time, such as -1h, today or 2026-01-31 12:00")
    return float(moments[0])


def timestamp(moment: float) -> str:
    """Convert seconds since the epoch to the time format of the stored lines."""
    return datetime.fromtimestamp(moment, timezone.utc).isoformat(timespec="microseconds")


def service_name(unit: str) -> str:
    """Convert a unit name to the service name that the names of the stored files use."""
    return unit.removesuffix(".service").split("@")[0]


@dataclass(frozen=True)
class Query:
    """Selects the records to print.

    Attributes:
        since: The earliest timestamp, or "" for no limit.
        until: The latest timestamp, or "" for no limit.
        nodes: The nodes to show. If empty, all nodes are shown.
        services: The services to show. If empty, all services are shown.
        security: Whether to show only the security logs.
    """

    since: str = ""
    until: str = ""
    nodes: Collection[str] = ()
    services: Collection[str] = ()
    security: bool = False

    def files(self, stored: Mapping[str, Path]) -> Iterator[Path]:
        """Yield the files that may have matching records. The newest file of a stream ends with `.log`."""
        for path in stored["security"].glob("*.log*"):
            if is_selected(self.nodes, stream_name(path)):
                yield path
        for path in () if self.security else stored["logs"].glob("*/*.log*"):
            if is_selected(self.nodes, path.parent.name) and is_selected(self.services, stream_name(path)):
                yield path

    def matches(self, line: str) -> bool:
        """Return whether a record is requested."""
        words = line.split(" ", 3)
        if len(words) < 4 or (self.until and words[0] > self.until):
            return False
        return words[0] >= self.since and is_selected(self.services, words[2])


def stream_name(path: Path) -> str:
    """Return the service or node that a file is named after. That name can contain `.log`, too."""
    return path.name.rpartition(".log")[0]


def is_selected(names: Collection[str], name: str) -> bool:
    """Return whether `name` is in `names`. An empty collection selects every name."""
    return not names or name in names


def records(query: Query, stored: Mapping[str, Path], after: float = 0.0) -> list[str]:
    """Return all matching records, sorted and without duplicates.

    Files that were last modified before `after` (in seconds since the epoch) are skipped.
    """
    selected: list[str] = []
    for path in query.files(stored):
        try:
            if path.stat().st_mtime + CLOCK_DIFFERENCE >= after:
                selected += filter(query.matches, lines(path))
        except FileNotFoundError:
            continue  # logrotate has just renamed it
        except EOFError:
            if not path.with_suffix("").exists():  # logrotate keeps the original until it is compressed
                raise
    return unique(selected)


def lines(path: Path) -> Iterator[str]:
    """Yield the lines of a file, which may be compressed."""
    opened = gzip.open if path.suffix == ".gz" else open
    with opened(path, "rt", encoding="utf-8", errors="replace") as file:
        yield from file


def unique(unsorted: list[str]) -> list[str]:
    """Return the records sorted by time. Remove duplicates, because a node can send a record twice."""
    return [line for line, _ in groupby(sorted(unsorted))]


def follow(query: Query, stored: Mapping[str, Path], after: float) -> None:
    """Print the latest records, then new ones until the reader of the output is gone.

    Files that were last modified before `after` (in seconds since the epoch) are skipped at the start.
    """
    follower = Follower(query, stored)
    output = select.poll()
    output.register(sys.stdout, 0)
    new = records(query, stored, after)[-INITIAL_RECORDS:]
    while not output.poll(0):
        sys.stdout.writelines(new)
        sys.stdout.flush()
        time.sleep(INTERVAL)
        new = follower.new_records()


class Follower:
    """Reads what is appended to files. `read_until` maps each path to its inode and the number of bytes read."""

    def __init__(self, query: Query, stored: Mapping[str, Path]) -> None:
        self.query, self.stored = query, stored
        self.read_until: dict[Path, tuple[int, int]] = {}
        for path, state in self.current_files():
            self.read_until[path] = (state.st_ino, state.st_size)

    def current_files(self) -> Iterator[tuple[Path, os.stat_result]]:
        """Yield the files that rsyslog writes to."""
        for path in self.query.files(self.stored):
            if path.suffix == ".log":
                try:
                    yield path, path.stat()
                except FileNotFoundError:
                    continue

    def new_records(self) -> list[str]:
        """Return the matching records since the last call."""
        collected: list[str] = []
        for path, state in self.current_files():
            inode, offset = self.read_until.get(path, (state.st_ino, 0))
            if inode != state.st_ino:
                collected += rest_of_rotated(path, inode, offset)
                offset = 0
            added, offset = whole_lines(path, offset) if state.st_size != offset else ([], offset)
            self.read_until[path] = (state.st_ino, offset)
            collected += added
        return unique(list(filter(self.query.matches, collected)))


def rest_of_rotated(path: Path, inode: int, offset: int) -> list[str]:
    """Return the lines that were appended to a file before logrotate renamed it."""
    for older in path.parent.glob(f"{path.name}-*"):
        if older.stat().st_ino == inode:
            return whole_lines(older, offset)[0]
    return []


def whole_lines(path: Path, offset: int) -> tuple[list[str], int]:
    """Return the complete lines after an offset, and the offset after them."""
    with open(path, "rb") as file:
        file.seek(offset)
        text = file.read()
    whole = text[: text.rfind(b"\n") + 1]
    return [line.decode("utf-8", "replace") for line in whole.splitlines(keepends=True)], offset + len(whole)
