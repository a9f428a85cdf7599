"""Encode and decode ZooKeeper messages.

A message consists of numbers, strings and bytes in a fixed order. See zookeeper.jute in ZooKeeper's source code.
"""

import base64
import hashlib
import struct
from collections.abc import Sequence
from typing import NamedTuple

READ, ALL = 1, 31  # permission bit masks


class AclEntry(NamedTuple):
    """An ACL entry.

    Attributes:
        rights: The permissions as a bit mask, for example READ or ALL.
        scheme: The authentication scheme, for example "digest".
        account: The identity in that scheme. For "digest", it has the format "NAME:HASH".
    """

    rights: int
    scheme: str
    account: str


EVERYONE_READS = AclEntry(READ, "world", "anyone")


def identity(account: str, password: str) -> str:
    """Return the identity of an account in an ACL, in the format "NAME:HASH"."""
    digest = hashlib.sha1(f"{account}:{password}".encode(), usedforsecurity=False).digest()
    return f"{account}:{base64.b64encode(digest).decode()}"


class Reply:
    """Reads the fields of a reply, one after the other."""

    def __init__(self, data: bytes) -> None:
        self.data, self.position = data, 0

    def number(self, kind: str = "i") -> int:
        """Read a number. `kind` is "i" for 32 bits, or "q" for 64 bits."""
        [value] = struct.unpack_from(f">{kind}", self.data, self.position)
        self.position += struct.calcsize(f">{kind}")
        return int(value)

    def blob(self) -> bytes:
        """Read a byte string that is preceded by its length."""
        length = max(0, self.number())
        self.position += length
        return self.data[self.position - length : self.position]

    def text(self) -> str:
        """Read a string."""
        return self.blob().decode(errors="replace")


def encode_fields(*values: bool | int | str | bytes | None) -> bytes:
    """Encode the fields of a request. Numbers get 32 bits. Bytes are included unchanged."""
    return b"".join(map(encode_field, values))


def encode_field(value: bool | int | str | bytes | None) -> bytes:
    """Encode one field."""
    match value:
        case bool():
            return struct.pack(">?", value)
        case int():
            return struct.pack(">i", value)
        case str():
            return encode_bytes(value.encode())
        case None:
            return struct.pack(">i", -1)
        case _:
            return value


def encode_bytes(data: bytes) -> bytes:
    """Encode bytes as a field that begins with their length."""
    return struct.pack(">i", len(data)) + data


def encode_acl(acl: Sequence[AclEntry]) -> bytes:
    """Encode an ACL as a field."""
    return encode_fields(len(acl), *(value for entry in acl for value in entry))
