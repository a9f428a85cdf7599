"""Read and write Kerberos keytab files, in the format of MIT Kerberos, Heimdal and Active Directory."""

import base64
import hashlib
import hmac
import struct
from collections.abc import Collection, Iterable, Iterator
from io import BytesIO

VERSION = b"\x05\x02"
AES256_SHA1, NAME_TYPE = 18, 1
FOLDED_KERBEROS = bytes.fromhex("6b65726265726f737b9b5b2b93132b93")  # RFC 3961 appendix A.1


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


def encode(entries: Iterable[bytes]) -> str:
    """Return a keytab with these entries, in base64."""
    return base64.b64encode(VERSION + b"".join(struct.pack(">i", len(it)) + it for it in entries)).decode()


def part_of(encoded: str, wanted: Collection[str]) -> str:
    """Return a keytab with only the keys of these principals."""
    entries = read_entries(base64.b64decode("".join(encoded.split())))
    return encode(entry.getvalue() for entry in entries if principal_of(entry) in wanted)


def derived_password(key: str, principal: str) -> str:
    """Return the password of a principal in the cluster's realm. All follow from one key."""
    return hmac.new(key.encode(), principal.encode(), "sha256").hexdigest()


def entry_for(principal: str, password: str) -> bytes:
    """Return the keytab entry with the first key of a principal, as a KDC derives it (RFC 3962 section 4)."""
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes  # slow to import

    name, _, realm = principal.rpartition("@")
    parts = [part.encode() for part in (realm, *name.split("/"))]
    base = hashlib.pbkdf2_hmac("sha1", password.encode(), b"".join(parts), 4096, 32)
    key = Cipher(algorithms.AES(base), modes.CBC(FOLDED_KERBEROS)).encryptor().update(bytes(32))
    names = b"".join(struct.pack(">H", len(part)) + part for part in parts)
    return (
        struct.pack(">H", len(parts) - 1) + names + struct.pack(">IIBHH", NAME_TYPE, 0, 1, AES256_SHA1, 32) + key
    )
