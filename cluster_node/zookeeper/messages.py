"""ZooKeeper messages: numbers, texts and bytes in a fixed order (zookeeper.jute in its source)."""

import base64
import hashlib
import struct
from collections.abc import Sequence
from typing import NamedTuple

READ, ALL = 1, 31  # rights


class Right(NamedTuple):
    """An ACL entry.

    Attributes:
        rights: The permissions as a bit mask, for example READ or ALL.
        scheme: The authentication scheme, for example "digest".
        account: The identity in that scheme. For "digest", it has the format "NAME:HASH".
    """

    rights: int
    scheme: str
    account: str


EVERYONE_READS = Right(READ, "world", "anyone")


def identity(account: str, password: str) -> str:
    """Return the identity of an account in an ACL, in the format "NAME:HASH"."""
    digest = hashlib.sha1(f"{account}:{password}".encode(), usedforsecurity=False).digest()
    return f"{account}:{base64.b64encode(digest).decode()}"


class Answer:
    """The fields of an answer, which are read in their order."""

    def __init__(self, data: bytes) -> None:
        self.data, self.position = data, 0

    def number(self, kind: str = "i") -> int:
        """Read a number. `kind` is "i" for 32 bits, or "q" for 64 bits."""
        [found] = struct.unpack_from(f">{kind}", self.data, self.position)
        self.position += struct.calcsize(f">{kind}")
        return int(found)

    def blob(self) -> bytes:
        """Read a byte string that is preceded by its length."""
        length = max(0, self.number())
        self.position += length
        return self.data[self.position - length : self.position]

    def text(self) -> str:
        """Return a text."""
        return self.blob().decode(errors="replace")


def packed(*values: bool | int | str | bytes | None) -> bytes:
    """Return the fields of a request: numbers with 32 bits, booleans, texts or None, and bytes as they are."""
    return b"".join(map(field, values))


def field(value: bool | int | str | bytes | None) -> bytes:
    """Return one field."""
    match value:
        case bool():
            return struct.pack(">?", value)
        case int():
            return struct.pack(">i", value)
        case str():
            return blob(value.encode())
        case None:
            return struct.pack(">i", -1)
        case _:
            return value


def blob(data: bytes) -> bytes:
    """Return bytes as a field, which begins with their length."""
    return struct.pack(">i", len(data)) + data


def rights_field(rights: Sequence[Right]) -> bytes:
    """Return an access control list as a field."""
    return packed(len(rights), *(value for right in rights for value in right))
