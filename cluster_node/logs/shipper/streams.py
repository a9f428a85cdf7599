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
        first: The digest of the file's first line. Empty if there is no file yet.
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
        at_end: Whether the lines reach the end of the stream.
        lost: The number of bytes that are known to have been removed before they were read.
    """

    before: Position
    after: Position
    lines: tuple[str, ...] = ()
    at_end: bool = True
    lost: int = 0


def open_log(path: str) -> BufferedIOBase:
    """Open a log, which may be compressed, and return a file object that reads the uncompressed text."""
    return gzip.open(path, "rb") if path.endswith(".gz") else open(path, "rb")


def first_line_digest(path: str) -> str:
    """Return the digest of a file's first line, or "" if the file is missing or has no complete line."""
    try:
        with open_log(path) as file:
            line = file.readline(MAX_FIRST_LINE_BYTES)
    except (OSError, EOFError):
        return ""
    return (
        hashlib.sha256(line).hexdigest()[:16] if line.endswith(b"\n") or len(line) == MAX_FIRST_LINE_BYTES else ""
    )


def complete_lines(text: bytes, limit: int) -> bytes:
    """Return the complete lines of a text. If the text is a single unfinished line of `limit` bytes, return it."""
    return text[: text.rfind(b"\n") + 1] or (text if len(text) == limit else b"")


def fingerprint(path: str) -> tuple[str, int, int, int] | None:
    """Return values that change when a file is written to, or None if the file is missing."""
    try:
        status = os.stat(path)
    except FileNotFoundError:
        return None
    return path, status.st_ino, status.st_size, status.st_mtime_ns  # a new file can reuse an inode number


def find_file_index(paths: Sequence[str], position: Position) -> int | None:
    """Return the index of the file that contains a position, or None if that file was removed."""
    indexes = reversed(range(len(paths) if position.first else 0))
    return next((index for index in indexes if first_line_digest(paths[index]) == position.first), None)


class Stream:
    """Reads one stream. After the last line is read, `last_fingerprint` is the fingerprint of the newest file."""

    def __init__(self) -> None:
        self.last_fingerprint: tuple[str, int, int, int] | None = None
        self.packed: BufferedIOBase | None = None
        self.packed_path = ""

    def reset_fingerprint(self) -> None:
        """Make the next `read` open the newest file again, even if it is unchanged."""
        self.last_fingerprint = None

    def read(self, paths: Sequence[str], position: Position, limit: int) -> Part:
        """Return the lines after a position, up to about `limit` bytes."""
        newest = fingerprint(paths[-1])
        if newest and newest == self.last_fingerprint:
            return Part(position, position)
        index = find_file_index(paths, position)
        lost, offset = (position.unread, 0) if index is None else (0, position.offset)
        before, after, length = Position(), Position(), 0
        lines: list[str] = []
        for path in paths[index or 0 :]:
            if not (file_id := first_line_digest(path)):
                continue
            size, text = self.read_bytes(path, offset, limit)
            # rsyslog writes only to the newest file, so the older files end with a complete line
            is_finished = path != paths[-1] and len(text) < limit
            consumed = text if is_finished else complete_lines(text, limit)
            before = before if before.first else Position(file_id, offset, size)
            after = Position(file_id, offset + len(consumed), max(size, offset + len(consumed)))
            lines += filter(None, consumed.decode("utf-8", "replace").split("\n"))
            length, offset = length + len(text), 0
            if length >= limit:
                return Part(before, after, tuple(lines), False, lost)
        self.last_fingerprint = newest
        return Part(before, after, tuple(lines), True, lost)

    def read_bytes(self, path: str, offset: int, limit: int) -> tuple[int, bytes]:
        """Return a file's size on the disk, and up to `limit` bytes of its text, starting at `offset`.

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
        except (FileNotFoundError, EOFError):  # the file is missing or incomplete
            return 0, b""

    def end_position(self, paths: Sequence[str], limit: int) -> Position:
        """Return the position after the stream's last complete line. Files without a complete line are skipped."""
        for path in reversed(paths):
            part = Part(Position(), Position(), at_end=False)
            while not part.at_end:
                part = self.read([path], part.after, limit)
            if part.after.first:
                return part.after
        return Position()
