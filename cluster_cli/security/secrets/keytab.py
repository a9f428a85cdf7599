"""Read the principals from a Kerberos keytab file, in the format of MIT Kerberos, Heimdal and Active Directory."""

import base64
import struct
from collections.abc import Iterator
from io import BytesIO

VERSION = b"\x05\x02"


def principals(encoded: str) -> list[str]:
    """Return the principals in a base64-encoded keytab file, or an empty list if the file is damaged."""
    try:
        content = base64.b64decode("".join(encoded.split()), validate=True)
        return sorted(set(map(principal_of, read_entries(content))))
    except (ValueError, struct.error):
        return []


def read_entries(content: bytes) -> Iterator[BytesIO]:
    """Yield the entries of a keytab. Each begins with its size, which is negative if the entry was deleted."""
    if not content.startswith(VERSION):
        raise ValueError("not a keytab")
    file = BytesIO(content.removeprefix(VERSION))
    while (size_bytes := file.read(4)) and (size := struct.unpack(">i", size_bytes)[0]):
        entry = read_exactly(file, abs(size))
        if size > 0:
            yield BytesIO(entry)


def principal_of(entry: BytesIO) -> str:
    """Return an entry's principal. An entry begins with a component count, then the realm and the components."""
    component_count = read_uint16(entry)
    realm, *names = (read_exactly(entry, read_uint16(entry)).decode() for _ in range(1 + component_count))
    return f"{'/'.join(names)}@{realm}"


def read_uint16(file: BytesIO) -> int:
    """Read a 16-bit number."""
    return int.from_bytes(read_exactly(file, 2), "big")


def read_exactly(file: BytesIO, size: int) -> bytes:
    """Read `size` bytes. Raise ValueError if the file has fewer."""
    if len(content := file.read(size)) < size:
        raise ValueError("the keytab is incomplete")
    return content
