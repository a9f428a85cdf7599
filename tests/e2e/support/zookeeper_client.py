"""A ZooKeeper client for coordination_client.py. The two files are concatenated and run on a node."""

import socket
import ssl
import struct
from collections.abc import Iterator
from typing import Any

CREATE, CHILDREN, LOG_IN, NO_KEY, NODE_EXISTS = 1, 8, 100, -101, -110
FIRST, FIRST_WRITER = 10**12, 1  # as in verdict.py: the number of a key is (writer + 1) * FIRST + sequence
EVERYONE = struct.pack(">ii", 1, 31) + struct.pack(">i5si6s", 5, b"world", 6, b"anyone")


class ZooKeeper:
    """A ZooKeeper client. Each connection logs in."""

    errors = (OSError, struct.error)

    def __init__(self, settings: dict[str, Any], context: ssl.SSLContext, password: str) -> None:
        self.settings, self.context = settings, context
        self.login, self.parent = f"{settings['account']}:{password}", settings["prefix"].rstrip("/")
        if settings["seconds"]:
            self.create(self.connect(settings["addresses"][0], 10), self.parent)

    def connect(self, address: str, seconds: float = 1.0) -> ssl.SSLSocket:
        """Return a session with a member."""
        plain = socket.create_connection((address, 2281), seconds)
        connection = self.context.wrap_socket(plain, server_hostname=address)
        connection.sendall(struct.pack(">iiqiqi16s?", 45, 0, 0, 10_000, 0, 16, b"", False))
        self.receive(connection)
        self.call(connection, LOG_IN, struct.pack(">i", 0), b"digest", self.login.encode())
        return connection

    def call(
        self, connection: ssl.SSLSocket, operation: int, first: bytes, *texts: bytes, last: bytes = b""
    ) -> bytes:
        """Send a request, and return the body of the response."""
        fields = first + b"".join(struct.pack(">i", len(text)) + text for text in texts) + last
        connection.sendall(struct.pack(">iii", len(fields) + 8, 1, operation) + fields)
        response = self.receive(connection)
        if code := struct.unpack_from(">i", response, 12)[0]:
            raise OSError(code, "refused")
        return response[16:]

    def receive(self, connection: ssl.SSLSocket) -> bytes:
        """Return the next message."""
        with connection.makefile("rb", buffering=0) as file:
            data, length = b"", 4
            while len(data) < length:
                if not (part := file.read(length - len(data))):
                    raise ConnectionError("the server closed the connection")
                data += part
                if length == len(data) == 4:
                    length += struct.unpack(">i", data)[0]
        return data[4:]

    def create(self, connection: ssl.SSLSocket, key: str) -> None:
        """Create a key, unless it exists."""
        try:
            self.call(connection, CREATE, b"", key.encode(), b"", last=EVERYONE + struct.pack(">i", 0))
        except OSError as error:
            if error.errno != NODE_EXISTS:
                raise

    def write(self, connection: ssl.SSLSocket, number: int, _value: str) -> None:
        """Create a key. Its number encodes the writer and the sequence number."""
        self.create(connection, f"{self.parent}/{number}")

    def rows(self) -> Iterator[str]:
        """Yield the keys in the first member's local data. The other members are not asked."""
        connection = self.connect(self.settings["addresses"][0], 10)
        try:
            response, position = self.call(connection, CHILDREN, b"", self.parent.encode(), last=b"\0"), 4
        except OSError as error:
            if error.errno == NO_KEY:  # the writers have not begun
                return
            raise
        numbers = []
        for _ in range(struct.unpack_from(">i", response)[0]):
            [length] = struct.unpack_from(">i", response, position)
            numbers.append(int(response[position + 4 : position + 4 + length]))
            position += 4 + length
        for number in sorted(numbers):
            yield f"{number} {number // FIRST - FIRST_WRITER} {number % FIRST}"
