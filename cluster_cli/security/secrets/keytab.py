"""Read the names in a Kerberos keytab file, in the format of MIT Kerberos, Heimdal and Active Directory."""

import base64
import struct
from collections.abc import Iterator
from io import BytesIO

VERSION = b"\x05\x02"


def principals(encoded: str) -> list[str]:
    """Return the principals of a keytab file in base64. Return no principal if the file is damaged."""
    try:
        content = base64.b64decode("".join(encoded.split()), validate=True)
        return sorted(set(map(principal_of, entries(content))))
    except (ValueError, struct.error):
        return []


def entries(content: bytes) -> Iterator[BytesIO]:
    """Yield the entries of a keytab. Each begins with its size, which is negative if the entry was deleted."""
    if not content.startswith(VERSION):
        raise ValueError("not a keytab")
    file = BytesIO(content.removeprefix(VERSION))
    while (head := file.read(4)) and (size := struct.unpack(">i", head)[0]):
        entry = read_exactly(file, abs(size))
        if size > 0:
            yield BytesIO(entry)


def principal_of(entry: BytesIO) -> str:
    """Return the principal of an entry. It begins with the number of components, the realm and the components."""
    components = read_number(entry)
    realm, *names = (read_exactly(entry, read_number(entry)).decode() for _ in range(1 + components))
    return f"{'/'.join(names)}@{realm}"


def read_number(file: BytesIO) -> int:
    """Read a 16-bit number."""
    return int.from_bytes(read_exactly(file, 2), "big")


def read_exactly(file: BytesIO, size: int) -> bytes:
    """Read `size` bytes. Raise ValueError if the file has fewer."""
    if len(content := file.read(size)) < size:
        raise ValueError("the keytab is incomplete")
    return content
