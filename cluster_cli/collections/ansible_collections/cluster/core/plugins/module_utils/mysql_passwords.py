"""Compare passwords with the hashes that MySQL stores, and change the passwords of accounts."""

import hashlib
from collections.abc import Iterator, Sequence

from ansible_collections.cluster.core.plugins.module_utils.mysql_server import quote_string

ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
# The order in which SHA-crypt writes the bytes of its digest, three at a time.
TRIPLES = [(0, 10, 20), (21, 1, 11), (12, 22, 2), (3, 13, 23), (24, 4, 14), (15, 25, 5), (6, 16, 26), (27, 7, 17),
           (18, 28, 8), (9, 19, 29)]  # fmt: skip
PREFIX, SALT_LENGTH = b"$A$", 20


def hash_matches(stored: bytes, password: str) -> bool:
    """Return whether a stored hash belongs to this password.

    caching_sha2_password stores these parts in order: `$A$`, the number of rounds in thousands as hexadecimal
    digits, `$`, a salt of 20 bytes, and the SHA-crypt digest (sql/auth/sha2_password.cc).
    """
    if not stored.startswith(PREFIX) or len(stored) < len(PREFIX) + 4 + SALT_LENGTH:
        return False
    rounds, rest = int(stored[3:6], 16) * 1000, stored[7:]
    return sha256_crypt(password.encode(), rest[:SALT_LENGTH], rounds) == rest[SALT_LENGTH:].decode(
        "ascii", "replace"
    )


def sha256_crypt(password: bytes, salt: bytes, rounds: int) -> str:
    """Return the digest of "Unix crypt using SHA-256 and SHA-512" by Ulrich Drepper, with a salt of any length."""
    inner = hashlib.sha256(password + salt + password).digest()
    digest = hashlib.sha256(password + salt + repeat_to_length(inner, len(password)))
    count = len(password)
    while count:
        digest.update(inner if count & 1 else password)
        count >>= 1
    current = digest.digest()
    password_bytes = repeat_to_length(hashlib.sha256(password * len(password)).digest(), len(password))
    salt_bytes = repeat_to_length(hashlib.sha256(salt * (16 + current[0])).digest(), len(salt))
    for number in range(rounds):
        odd = number & 1
        middle = (salt_bytes if number % 3 else b"") + (password_bytes if number % 7 else b"")
        current = hashlib.sha256(
            (password_bytes if odd else current) + middle + (current if odd else password_bytes)
        ).digest()
    return encode(current)


def repeat_to_length(digest: bytes, length: int) -> bytes:
    """Repeat a digest up to this length."""
    return (digest * (length // len(digest) + 1))[:length]


def encode(digest: bytes) -> str:
    """Return the digest in the base 64 encoding of SHA-crypt."""
    rows = [((digest[a] << 16) | (digest[b] << 8) | digest[c], 4) for a, b, c in TRIPLES]
    rows.append(((digest[31] << 8) | digest[30], 3))
    return "".join(ALPHABET[(value >> (6 * place)) & 63] for value, count in rows for place in range(count))


def password_statements(account_name: str, stored: Sequence[bytes], wanted: Sequence[str]) -> Iterator[str]:
    """Yield the statements that make an account accept exactly the wanted passwords (one or two).

    `stored` contains the hashes that the server stores (`Server.passwords`); it is empty for a new account.
    """
    clause = f"{account_name} IDENTIFIED WITH caching_sha2_password BY"
    if not stored:
        yield f"CREATE USER {clause} {quote_string(wanted[0])} REQUIRE SSL"
        yield from (
            f"ALTER USER {clause} {quote_string(password)} RETAIN CURRENT PASSWORD" for password in wanted[1:2]
        )
        return
    current_hash, retained_hash = stored
    current = next((password for password in wanted if hash_matches(current_hash, password)), None)
    if current is None:
        yield f"ALTER USER {clause} {quote_string(wanted[0])}"
        current = wanted[0]
    others = [password for password in wanted if password != current][:1]
    if retained_hash and not others:
        yield f"ALTER USER {account_name} DISCARD OLD PASSWORD"
    for password in others:
        if not retained_hash or not hash_matches(retained_hash, password):
            yield f"ALTER USER {clause} {quote_string(password)} RETAIN CURRENT PASSWORD"
