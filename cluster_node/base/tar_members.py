"""Split a tar stream into its members without changing a byte, so that they can be filtered and merged.

The format is described under "pax Interchange Format" in pax(1p). The module `tarfile` cannot do this: it drops
the raw headers, and expands sparse files.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from cluster_node.base.errors import RefusedError

BLOCK, CHUNK_SIZE = 512, 1 << 20
END = bytes(2 * BLOCK)
REGULAR, EXTENDED = b"0", b"x"  # values of the header's field `typeflag`
Read = Callable[[int], bytes]


class DamagedArchiveError(RefusedError):
    """A stream ends early, or is no tar archive."""


@dataclass
class Member:
    """A member of a stream. Its content can be read once, and only until the next member is requested.

    Attributes:
        size: The length of the content in the archive.
        unread: How many bytes of the content and its padding are still in the stream.
    """

    name: str
    is_file: bool
    size: int
    headers: bytes
    read: Read
    unread: int

    def content(self) -> Iterator[bytes]:
        """Yield what is left of the content, with its padding."""
        while self.unread:
            chunk = read_exactly(self.read, min(self.unread, CHUNK_SIZE))
            self.unread -= len(chunk)
            yield chunk


def members(read: Read) -> Iterator[Member]:
    """Yield the members of a stream. Raises DamagedArchiveError."""
    while any(header := read_exactly(read, BLOCK)):
        try:
            member = parse_member(header, read)
        except ValueError as error:
            raise DamagedArchiveError("the archive has an invalid header") from error
        yield member
        for _ in member.content():
            pass


def parse_member(header: bytes, read: Read) -> Member:
    """Return the member that begins with a header. Raises ValueError."""
    headers, fields = header, {}
    if header[156:157] == EXTENDED:
        length = size_in(header)
        headers += read_exactly(read, padded(length) + BLOCK)
        fields, header = parse_records(headers[BLOCK : BLOCK + length]), headers[-BLOCK:]
    prefix, short_name = header[345:500].partition(b"\0")[0], header[:100].partition(b"\0")[0]
    name = fields.get(b"GNU.sparse.name") or fields.get(b"path") or (prefix and prefix + b"/") + short_name
    size = int(fields[b"size"]) if b"size" in fields else size_in(header)
    text = name.rstrip(b"/").decode(errors="surrogateescape")
    return Member(text, header[156:157] == REGULAR, size, headers, read, padded(size))


def parse_records(data: bytes) -> dict[bytes, bytes]:
    """Return the fields of an extended header. Each record has the form "LENGTH KEY=VALUE" and a line end."""
    fields = {}
    while data:
        length, _, rest = data.partition(b" ")
        if int(length) <= len(length):
            raise ValueError(length)
        key, _, value = rest[: int(length) - len(length) - 2].partition(b"=")
        fields[key], data = value, data[int(length) :]
    return fields


def size_in(header: bytes) -> int:
    """Return the value of a header's field `size`."""
    return int(header[124:136].strip(b"\0 ") or b"0", 8)


def padded(size: int) -> int:
    """Return a size, rounded up to whole blocks."""
    return size + -size % BLOCK


def read_exactly(read: Read, size: int) -> bytes:
    """Return the next bytes of a buffered stream. Raises DamagedArchiveError if it has fewer."""
    if len(data := read(size)) < size:
        raise DamagedArchiveError("the archive ends early")
    return data


def archive(selected: Iterable[Member]) -> Iterator[bytes]:
    """Yield an archive of these members, in large chunks."""
    parts, size = [], 0
    for member in selected:
        parts.append(member.headers)
        size += len(member.headers)
        for chunk in member.content():
            parts.append(chunk)
            if (size := size + len(chunk)) >= CHUNK_SIZE:
                yield b"".join(parts)
                parts, size = [], 0
        if size >= CHUNK_SIZE:
            yield b"".join(parts)
            parts, size = [], 0
    yield b"".join([*parts, END])


def tree_order(name: str) -> list[str]:
    """Return the key by which members are sorted, so that each directory is followed by all that is in it."""
    return name.split("/")
