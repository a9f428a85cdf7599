"""A client of Memcached. It uses the binary protocol, the only one with SASL (protocol_binary.h)."""

import socket
import ssl
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.settings import Settings

SECONDS = 2.0
# Magic number, operation, length of the key, length of the extras, data type, status, length of the body.
HEADER = struct.Struct(">BBHBBHI12x")
REQUEST = 0x80
GET, SET, STATISTICS, LOG_IN = 0x00, 0x01, 0x10, 0x21


class Client:
    """Commands over a connection. All methods raise OSError, or RefusedError for an error of the server."""

    def __init__(self, connected: socket.socket, answers: BinaryIO) -> None:
        self._socket, self._answers = connected, answers

    def log_in(self, account: str, password: str) -> None:
        """Log in with the mechanism PLAIN (RFC 4616)."""
        self._call(LOG_IN, "PLAIN", f"\0{account}\0{password}")

    def get(self, key: str) -> str:
        """Return the value of a key."""
        return self._call(GET, key)[1]

    def set(self, key: str, value: str, seconds: int) -> None:
        """Store a value that expires after `seconds`."""
        self._call(SET, key, value, struct.pack(">II", 0, seconds))

    def statistics(self) -> dict[str, str]:
        """Return the statistics of the server."""
        first = self._call(STATISTICS)
        return dict([first, *iter(self._receive, ("", ""))])

    def _call(self, operation: int, key: str = "", value: str = "", extras: bytes = b"") -> tuple[str, str]:
        """Return the key and the value of the first answer to a request."""
        body = extras + key.encode() + value.encode()
        self._socket.sendall(
            HEADER.pack(REQUEST, operation, len(key.encode()), len(extras), 0, 0, len(body)) + body
        )
        return self._receive()

    def _receive(self) -> tuple[str, str]:
        """Return the key and the value of the next answer."""
        _, _, key_length, extras_length, _, status, length = HEADER.unpack(self._read(HEADER.size))
        body = self._read(length)[extras_length:]
        key, value = (part.decode(errors="replace") for part in (body[:key_length], body[key_length:]))
        if status:
            raise RefusedError(f"Memcached answers: {value}")
        return key, value

    def _read(self, length: int) -> bytes:
        """Read exactly `length` bytes."""
        data = self._answers.read(length)
        if len(data) < length:
            raise ConnectionError("Memcached closed the connection")
        return data


@contextmanager
def connection(settings: Settings, verify: bool = True) -> Iterator[socket.socket]:
    """Connect to this node's server, with TLS if it has a certificate. `verify` says whether to check it."""
    with socket.create_connection((settings.address, settings.port), SECONDS) as plain:
        if not settings.authority:
            yield plain
            return
        context = ssl.create_default_context(cafile=settings.authority)
        if not verify:
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        with context.wrap_socket(plain, server_hostname=settings.address) as encrypted:
            yield encrypted


@contextmanager
def session(settings: Settings) -> Iterator[Client]:
    """Connect to this node's server, and log in if it has accounts. Any account will do: all are equal."""
    with connection(settings) as connected, connected.makefile("rb") as answers:
        client = Client(connected, answers)
        if settings.accounts:
            client.log_in(*min(settings.accounts.items()))
        yield client
