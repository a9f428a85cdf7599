"""Read streams of stored log lines, each from a saved position.

A stream consists of the file that rsyslog writes to and its rotated files. A position identifies a file by its
first line, so the file is found again after it was renamed or compressed.
"""

import gzip
import hashlib
import os
from collections.abc import Sequence
from dataclasses import dataclass
from io import BufferedIOBase

MAX_FIRST_LINE_BYTES = 65536  # only this much of a first line is compared


@dataclass(frozen=True)
class Position:
    """A position in a stream.

    Attributes:
        first: The digest of the file's first line, which identifies the file. Empty if there is no file yet.
        offset: How many bytes of the (uncompressed) text have been read.
        size: The size of the file when it was read.
    """

    first: str = ""
    offset: int = 0
    size: int = 0

    @property
    def unread(self) -> int:
        """The number of bytes that are known to follow the position."""
        return max(0, self.size - self.offset)


@dataclass(frozen=True)
class Part:
    """Lines of a stream, with the positions before and after them.

    Attributes:
        all: Whether the lines reach the end of the stream.
        lost: The number of bytes that are known to have been removed before they were read.
    """

    before: Position
    after: Position
    lines: tuple[str, ...] = ()
    all: bool = True
    lost: int = 0


def open_log(path: str) -> BufferedIOBase:
    """Open a log, which may be compressed, and return a file with its text."""
    return gzip.open(path, "rb") if path.endswith(".gz") else open(path, "rb")


def first_line(path: str) -> str:
    """Return the digest of a file's first line; empty if it has no complete line, or is gone."""
    try:
        with open_log(path) as file:
            line = file.readline(MAX_FIRST_LINE_BYTES)
    except (OSError, EOFError):
        return ""
    return (
        hashlib.sha256(line).hexdigest()[:16] if line.endswith(b"\n") or len(line) == MAX_FIRST_LINE_BYTES else ""
    )


def whole_lines(text: bytes, limit: int) -> bytes:
    """Return the complete lines of a text. A line as long as the limit is returned as it is."""
    return text[: text.rfind(b"\n") + 1] or (text if len(text) == limit else b"")


def identity(path: str) -> tuple[str, int, int, int] | None:
    """Return values that change when a file is written to; None if it is gone."""
    try:
        status = os.stat(path)
    except FileNotFoundError:
        return None
    return path, status.st_ino, status.st_size, status.st_mtime_ns  # a new file may have an old one's inode


def index_of(paths: Sequence[str], position: Position) -> int | None:
    """Return the index of the file that a position is in; None if it is gone."""
    indexes = reversed(range(len(paths) if position.first else 0))
    return next((index for index in indexes if first_line(paths[index]) == position.first), None)


class Stream:
    """Reads one stream. Once all lines are read, `unchanged` holds the `identity` of the newest file."""

    def __init__(self) -> None:
        self.unchanged: tuple[str, int, int, int] | None = None
        self.packed: BufferedIOBase | None = None
        self.packed_path = ""

    def forget(self) -> None:
        """Make the next `read` open the newest file again, even if it is unchanged."""
        self.unchanged = None

    def read(self, paths: Sequence[str], position: Position, limit: int) -> Part:
        """Return the lines after a position, up to about `limit` bytes."""
        newest = identity(paths[-1])
        if newest and newest == self.unchanged:
            return Part(position, position)
        index = index_of(paths, position)
        lost, offset = (position.unread, 0) if index is None else (0, position.offset)
        before, after, length = Position(), Position(), 0
        lines: list[str] = []
        for path in paths[index or 0 :]:
            if not (first := first_line(path)):
                continue
            size, text = self.text(path, offset, limit)
            # rsyslog has closed all files but the newest, so they end with a complete line
            closed = path != paths[-1] and len(text) < limit
            taken = text if closed else whole_lines(text, limit)
            before = before if before.first else Position(first, offset, size)
            after = Position(first, offset + len(taken), max(size, offset + len(taken)))
            lines += filter(None, taken.decode("utf-8", "replace").split("\n"))
            length, offset = length + len(text), 0
            if length >= limit:
                return Part(before, after, tuple(lines), False, lost)
        self.unchanged = newest
        return Part(before, after, tuple(lines), True, lost)

    def text(self, path: str, offset: int, limit: int) -> tuple[int, bytes]:
        """Return a file's size on the disk, and its text from an offset on.

        A compressed file stays open between calls. Otherwise, each call would decompress it from its start.
        """
        try:
            size = os.stat(path).st_size
            if not path.endswith(".gz"):
                with open(path, "rb") as file:
                    file.seek(offset)
                    return size, file.read(limit)
            if self.packed is None or self.packed_path != path:
                self.packed, self.packed_path = open_log(path), path
            self.packed.seek(offset)
            return size, self.packed.read(limit)
        except (FileNotFoundError, EOFError):  # it is gone, or incomplete
            return 0, b""

    def end(self, paths: Sequence[str], limit: int) -> Position:
        """Return the position after the stream's last complete line. Files without a complete line are skipped."""
        for path in reversed(paths):
            part = Part(Position(), Position(), all=False)
            while not part.all:
                part = self.read([path], part.after, limit)
            if part.after.first:
                return part.after
        return Position()
