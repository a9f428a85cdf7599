"""A Memcached client. It uses the binary protocol (protocol_binary.h), because no other protocol supports SASL."""

import socket
import ssl
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.settings import Settings

TIMEOUT = 2.0
# The fields are: magic number, opcode, key length, extras length, data type, status and body length.
HEADER = struct.Struct(">BBHBBHI12x")
REQUEST = 0x80
GET, SET, STATISTICS, LOG_IN = 0x00, 0x01, 0x10, 0x21


class Client:
    """Sends commands to a server.

    All methods raise OSError if the connection fails, and RefusedError if the server returns an error.
    """

    def __init__(self, sock: socket.socket, reader: BinaryIO) -> None:
        self._socket, self._reader = sock, reader

    def log_in(self, account: str, password: str) -> None:
        """Log in with the PLAIN mechanism (RFC 4616)."""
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
        """Send a request, and return the key and the value of the first response."""
        body = extras + key.encode() + value.encode()
        self._socket.sendall(
            HEADER.pack(REQUEST, operation, len(key.encode()), len(extras), 0, 0, len(body)) + body
        )
        return self._receive()

    def _receive(self) -> tuple[str, str]:
        """Return the key and the value of the next response."""
        _, _, key_length, extras_length, _, status, length = HEADER.unpack(self._read(HEADER.size))
        body = self._read(length)[extras_length:]
        key, value = (part.decode(errors="replace") for part in (body[:key_length], body[key_length:]))
        if status:
            raise RefusedError(f"Memcached answers: {value}")
        return key, value

    def _read(self, length: int) -> bytes:
        """Read exactly `length` bytes."""
        data = self._reader.read(length)
        if len(data) < length:
            raise ConnectionError("Memcached closed the connection")
        return data


@contextmanager
def connection(settings: Settings, verify: bool = True) -> Iterator[socket.socket]:
    """Connect to this node's server, with TLS if it has a certificate. With `verify`, check the certificate."""
    with socket.create_connection((settings.address, settings.port), TIMEOUT) as plain:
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
    """Connect to this node's server, and log in if it has accounts.

    It does not matter which account is used, because all accounts have the same privileges.
    """
    with connection(settings) as sock, sock.makefile("rb") as reader:
        client = Client(sock, reader)
        if settings.accounts:
            client.log_in(*min(settings.accounts.items()))
        yield client
