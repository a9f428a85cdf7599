"""Print the logs that this node has received, sorted by time. Each line is a record:

TIME NODE SERVICE SEVERITY UID SPEAKER[PID]: MESSAGE

SPEAKER is the syslog identifier of the program. Times are in UTC, so that they sort as text.
With --count, each line is NODE SERVICE NUMBER. With --index, the log index answers if it can. If it cannot, the
files are read, and a line that begins with "# " on standard error says why.

Exit codes:
  0  success
  2  the arguments are wrong
  3  this node is not receiving logs at the moment
"""

import argparse
import gzip
import os
import select
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from datetime import datetime, timezone
from itertools import groupby
from pathlib import Path

from cluster_node.logs import index
from cluster_node.logs.query import Query
from cluster_node.logs.shipper.endpoint import NotAcceptedError

LOG_DIRS = {"logs": Path("/var/log/cluster/logs"), "security": Path("/var/log/cluster/security")}
UNIT = "cluster-log-receiver"  # also the name of the account that runs the receiver
INITIAL_RECORDS = 20  # the number of records that --follow prints first (journalctl prints 10)
INTERVAL = 0.5  # seconds between two reads with --follow
# Files that were last modified before --since are skipped. But if a sending node's clock is ahead, a file can have
# records that are dated later than the file. So a file is skipped only if it is at least this many seconds older.
MAX_CLOCK_SKEW = 60


def main() -> int:
    """Print the requested records."""
    try:
        return show(parse_args(sys.argv[1:]))
    except (BrokenPipeError, KeyboardInterrupt):
        os._exit(0)


def parse_args(args: list[str]) -> argparse.Namespace:
    """Return the parsed arguments."""
    parser = argparse.ArgumentParser(description="Print the logs that this node has received, sorted by time.")
    parser.add_argument("--since", default="-10min")
    parser.add_argument("--until", default="")
    parser.add_argument("--node", action="append", default=[])
    parser.add_argument("--service", action="append", default=[])
    parser.add_argument("--security", action="store_true")
    parser.add_argument("--follow", action="store_true")
    parser.add_argument("--word", action="append", default=[])
    parser.add_argument(
        "--hex-word", action="append", dest="word", type=lambda text: os.fsdecode(bytes.fromhex(text))
    )
    parser.add_argument("--field", action="append", default=[], metavar="NAME=VALUE")
    parser.add_argument("--count", action="store_true")
    parser.add_argument("--index", action="store_true")
    return parser.parse_args(args)


def show(options: argparse.Namespace) -> int:
    """Print the records that match the arguments."""
    if not is_receiving():
        print(f"{UNIT} is not receiving logs", file=sys.stderr)
        return 3
    try:
        after = parse_time(options.since)
        until = format_timestamp(parse_time(options.until)) if options.until else ""
    except ValueError as error:
        print(error, file=sys.stderr)
        return 2
    services = tuple(map(service_name, options.service))
    fields = [field.partition("=")[::2] for field in options.field]
    since = format_timestamp(after)
    query = Query(since, until, tuple(options.node), services, options.security, options.word, fields)
    if options.follow:
        follow(query, LOG_DIRS, after)
    else:
        sys.stdout.writelines(answer(query, after, count=options.count, use_index=options.index))
    return 0


def answer(query: Query, after: float, *, count: bool, use_index: bool) -> list[str]:
    """Return the lines to print, from the index or else from the files."""
    if use_index:
        try:
            search = index.count if count else index.records
            return sorted(index.ask(search, query, after))
        except NotAcceptedError as error:
            print(f"# searching the files, because the index cannot be used: {error}", file=sys.stderr)
    lines = read_records(query, LOG_DIRS, after)
    if not count:
        return lines
    numbers = Counter(" ".join(line.split(" ", 3)[1:3]) for line in lines)
    return [f"{source} {number}\n" for source, number in sorted(numbers.items())]


def is_receiving() -> bool:
    """Return whether rsyslog is receiving logs. If it is not, the sending nodes queue their logs."""
    args = ["pgrep", "-x", "-u", UNIT, "rsyslogd"]
    return subprocess.run(args, stdout=subprocess.DEVNULL, check=False).returncode == 0


def parse_time(text: str) -> float:
    """Convert a time in journalctl's format to seconds since the epoch. Raise ValueError if it is invalid."""
    args = ["systemd-analyze", "timestamp", "--", text]
    result = subprocess.run(args, capture_output=True, text=True, errors="replace", check=False)
    times = [line.split("@")[1] for line in result.stdout.splitlines() if "UNIX seconds: @" in line]
    if not times:
        raise ValueError(f"{text!r} is not a time. Use a value such as -1h, today or 2026-01-31 12:00")
    return float(times[0])


def format_timestamp(unix_time: float) -> str:
    """Convert seconds since the epoch to the time format of the stored lines."""
    return datetime.fromtimestamp(unix_time, timezone.utc).isoformat(timespec="microseconds")


def service_name(unit: str) -> str:
    """Convert a unit name to the service name that appears in the names of the stored files."""
    return unit.removesuffix(".service").split("@")[0]


def read_records(query: Query, log_dirs: Mapping[str, Path], after: float = 0.0) -> list[str]:
    """Return all matching records, sorted and without duplicates.

    Files that were last modified before `after` (in seconds since the epoch) are skipped.
    """
    selected: list[str] = []
    for path in query.files(log_dirs):
        try:
            if path.stat().st_mtime + MAX_CLOCK_SKEW >= after:
                selected += filter(query.matches, read_lines(path))
        except FileNotFoundError:
            continue  # logrotate has just renamed the file
        except EOFError:
            # A .gz file is incomplete while logrotate writes it, but then the uncompressed file still exists.
            if not path.with_suffix("").exists():
                raise
    return sorted_unique(selected)


def read_lines(path: Path) -> Iterator[str]:
    """Yield the lines of a file, which may be compressed."""
    open_file = gzip.open if path.suffix == ".gz" else open
    with open_file(path, "rt", encoding="utf-8", errors="replace") as file:
        yield from file


def sorted_unique(unsorted: list[str]) -> list[str]:
    """Return the records sorted by time. Remove duplicates, because a node can send a record twice."""
    return [line for line, _ in groupby(sorted(unsorted))]


def follow(query: Query, log_dirs: Mapping[str, Path], after: float) -> None:
    """Print the latest records, then keep printing new records until standard output is closed.

    Files that were last modified before `after` (in seconds since the epoch) are skipped at the start.
    """
    follower = Follower(query, log_dirs)
    poller = select.poll()
    poller.register(sys.stdout, 0)
    new = read_records(query, log_dirs, after)[-INITIAL_RECORDS:]
    while not poller.poll(0):
        sys.stdout.writelines(new)
        sys.stdout.flush()
        time.sleep(INTERVAL)
        new = follower.new_records()


class Follower:
    """Reads what is appended to files. `positions` maps each path to its inode and the number of bytes read."""

    def __init__(self, query: Query, log_dirs: Mapping[str, Path]) -> None:
        self.query, self.log_dirs = query, log_dirs
        self.positions: dict[Path, tuple[int, int]] = {}
        for path, status in self.current_files():
            self.positions[path] = (status.st_ino, status.st_size)

    def current_files(self) -> Iterator[tuple[Path, os.stat_result]]:
        """Yield the files that rsyslog writes to."""
        for path in self.query.files(self.log_dirs):
            if path.suffix == ".log":
                try:
                    yield path, path.stat()
                except FileNotFoundError:
                    continue

    def new_records(self) -> list[str]:
        """Return the matching records that were added since the last call."""
        collected: list[str] = []
        for path, status in self.current_files():
            inode, offset = self.positions.get(path, (status.st_ino, 0))
            if inode != status.st_ino:
                collected += read_rotated_tail(path, inode, offset)
                offset = 0
            added, offset = read_complete_lines(path, offset) if status.st_size != offset else ([], offset)
            self.positions[path] = (status.st_ino, offset)
            collected += added
        return sorted_unique(list(filter(self.query.matches, collected)))


def read_rotated_tail(path: Path, inode: int, offset: int) -> list[str]:
    """Return the lines that were appended to a file before logrotate renamed it."""
    for older in path.parent.glob(f"{path.name}-*"):
        if older.stat().st_ino == inode:
            return read_complete_lines(older, offset)[0]
    return []


def read_complete_lines(path: Path, offset: int) -> tuple[list[str], int]:
    """Return the complete lines that follow `offset`, and the offset at which these lines end."""
    with open(path, "rb") as file:
        file.seek(offset)
        text = file.read()
    complete = text[: text.rfind(b"\n") + 1]
    return [line.decode("utf-8", "replace") for line in complete.splitlines(keepends=True)], offset + len(complete)
