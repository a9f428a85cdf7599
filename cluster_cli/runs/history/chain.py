"""Store a cluster's history as a tamper-evident hash chain. Each JSON line has the digest of the previous line.

The file is append-only, and is locked while a line is written. Each line is on disk before the command continues.
A line has the keys `n` (its number, starting at 1), `previous` (the SHA-256 of the previous line, or "" in the
first line), `at` (the time) and `what`. The values of `what` are:

started   A run started. The line has the run's user, origin, arguments and topology.
ended     A run ended. The line has the run's exit code and the digest of its journal.
reported  The report of a run was written. The line has the report's digest.
pruned    The directories of old runs were deleted.
"""

import fcntl
import hashlib
import json
import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

Line = dict[str, Any]
FILE_NAME = "history.jsonl"


@dataclass(frozen=True)
class Head:
    """The newest record of a chain. The cluster's nodes store the head, so that truncation can be detected.

    Attributes:
        chain: The ID of the chain, which is a prefix of the digest of its first line.
        n: The number of the record.
        digest: The SHA-256 of the record.
    """

    chain: str
    n: int
    digest: str

    def __str__(self) -> str:
        """Return the head as it is written to the nodes' journals."""
        return f"chain={self.chain} n={self.n} sha256={self.digest}"


def history_path(state: Path) -> Path:
    """Return the path of the history in a state directory."""
    return state / FILE_NAME


def append_record(path: Path, kind: str, details: Mapping[str, object]) -> Head:
    """Append a line, and flush it to disk. Raises OSError if it cannot be written."""
    with open_locked(path) as fd:
        lines = read_and_repair(fd)
        last_record = parse_record(lines[-1]) if lines else None
        record = {
            "n": int(last_record["n"]) + 1 if last_record else len(lines) + 1,
            "previous": digest(lines[-1]) if lines else "",
            "at": datetime.now(UTC).isoformat(timespec="milliseconds"),
            "what": kind,
            **details,
        }
        text = json.dumps(record, ensure_ascii=False, separators=(",", ":"), default=str)
        line = text.encode(errors="backslashreplace")  # an argument may hold bytes that are not UTF-8
        with os.fdopen(fd, "ab", closefd=False) as buffered:  # unlike os.write, this writes all bytes or fails
            buffered.write(line + b"\n")
        os.fsync(fd)
        return Head(chain_id([*lines, line]), int(str(record["n"])), digest(line))


@contextmanager
def open_locked(path: Path) -> Iterator[int]:
    """Open the file for appending, lock it exclusively, and yield its descriptor."""
    fd = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(fd, fcntl.LOCK_EX)
        yield fd
    finally:
        os.close(fd)


def read_and_repair(fd: int) -> list[bytes]:
    """Return the lines of the file. If a crash left the last line incomplete, remove that line."""
    data = os.pread(fd, os.fstat(fd).st_size, 0)
    complete_length = data.rfind(b"\n") + 1
    if complete_length < len(data):
        os.ftruncate(fd, complete_length)
    return data[:complete_length].splitlines()


def read_lines(path: Path) -> list[bytes]:
    """Return the complete lines of the file."""
    data = path.read_bytes() if path.is_file() else b""
    return data[: data.rfind(b"\n") + 1].splitlines()


def parse_record(line: bytes) -> Line | None:
    """Return the record in a line, or None if the line is invalid."""
    try:
        record = json.loads(line)
    except ValueError:
        return None
    return record if isinstance(record, dict) and isinstance(record.get("n"), int) and "what" in record else None


def digest(text: bytes) -> str:
    """Return the SHA-256 in hexadecimal."""
    return hashlib.sha256(text).hexdigest()


def file_digest(path: Path) -> str:
    """Return the SHA-256 of a file, or "" if the file does not exist."""
    return digest(path.read_bytes()) if path.is_file() else ""


def chain_id(lines: list[bytes]) -> str:
    """Return the ID of the chain."""
    return digest(lines[0])[:12] if lines else ""
