"""The history of a cluster, protected against manipulation: JSON lines, each with the digest of the previous one.

Lines are only appended, under a lock, and are written to disk before the work starts. A line has `n` (its number,
from 1), `previous` (SHA-256 of the previous line, empty in the first), `at` and `what`. The values of `what` are:

started   A run started. The line has its user, origin, arguments and topology.
ended     A run ended. The line has its exit code, and the digest of its journal.
reported  The report of a run was written. The line has its digest.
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
    """The newest record of a chain. The nodes store it, so that records removed from the end are detected.

    Attributes:
        chain: The ID of the chain: the first characters of the digest of its first line.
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


def add(path: Path, what: str, facts: Mapping[str, object]) -> Head:
    """Append a line, and flush it to disk. Raises OSError if it cannot be written."""
    with open_locked(path) as file:
        lines = whole_lines(file)
        last = parsed(lines[-1]) if lines else None
        record = {
            "n": int(last["n"]) + 1 if last else len(lines) + 1,
            "previous": digest(lines[-1]) if lines else "",
            "at": datetime.now(UTC).isoformat(timespec="milliseconds"),
            "what": what,
            **facts,
        }
        line = json.dumps(record, ensure_ascii=False, separators=(",", ":"), default=str).encode()
        with os.fdopen(file, "ab", closefd=False) as buffered:  # unlike os.write, it writes everything or fails
            buffered.write(line + b"\n")
        os.fsync(file)
        return Head(chain_id([*lines, line]), int(str(record["n"])), digest(line))


@contextmanager
def open_locked(path: Path) -> Iterator[int]:
    """Open the file for appending, by one process at a time."""
    file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield file
    finally:
        os.close(file)


def whole_lines(file: int) -> list[bytes]:
    """Return the lines of the file. If a crash left the last line incomplete, remove that line."""
    text = os.pread(file, os.fstat(file).st_size, 0)
    whole = text.rfind(b"\n") + 1
    if whole < len(text):
        os.ftruncate(file, whole)
    return text[:whole].splitlines()


def read(path: Path) -> list[bytes]:
    """Return the complete lines of the file."""
    text = path.read_bytes() if path.is_file() else b""
    return text[: text.rfind(b"\n") + 1].splitlines()


def parsed(line: bytes) -> Line | None:
    """Return a line as an object; None if it is invalid."""
    try:
        found = json.loads(line)
    except ValueError:
        return None
    return found if isinstance(found, dict) and isinstance(found.get("n"), int) and "what" in found else None


def digest(text: bytes) -> str:
    """Return the SHA-256 in hexadecimal."""
    return hashlib.sha256(text).hexdigest()


def digest_of(path: Path) -> str:
    """Return the SHA-256 of a file; empty if it does not exist."""
    return digest(path.read_bytes()) if path.is_file() else ""


def chain_id(lines: list[bytes]) -> str:
    """Return the id of the chain."""
    return digest(lines[0])[:12] if lines else ""
