"""A ZooKeeper client, over TLS ("ZooKeeper Programmer's Guide")."""

import itertools
import socket
import ssl
import struct
from collections.abc import Mapping, Sequence
from contextlib import suppress
from types import TracebackType
from typing import Any

from cluster_node.base.copy_source import tls_context
from cluster_node.base.errors import RefusedError
from cluster_node.zookeeper.messages import Answer, Right, blob, packed, rights_field

SETTINGS = "/etc/cluster/zookeeper/settings.json"  # of this node, written by role zookeeper
CLIENT_PORT, PEER_PORT, ELECTION_PORT = 2281, 2888, 3888
SECONDS, SESSION_MILLISECONDS = 5.0, 10_000
ROOT = "root"
CREATE, DELETE, GET, SET, GET_RIGHTS, SET_RIGHTS, CHILDREN, RECONFIGURE, LOG_IN, COUNT, END = (
    1, 2, 4, 5, 6, 7, 8, 16, 100, 104, -11,
)  # fmt: skip
LOGIN_NUMBER = -4  # the fixed request number (xid) of a login
NO_ANSWER, NOT_READY, BUSY, NO_RIGHT, NO_KEY = 0, -13, -14, -102, -101
REASONS = {
    NOT_READY: "the new members have no majority that is up to date",
    BUSY: "another change of members is in progress",
    NO_RIGHT: "this account has no right to do that",
    NO_KEY: "the key does not exist",
}


class ZooKeeperError(RefusedError):
    """A request failed. `code` is ZooKeeper's error code, or NO_ANSWER if the member did not answer."""

    def __init__(self, reason: str, code: int = NO_ANSWER) -> None:
        super().__init__(reason)
        self.code = code


class Client:
    """A session with one member. That member must reach a majority. All methods raise ZooKeeperError.

    Args:
        settings: The settings of the node that runs this program.
        node: The name of the member to connect to.
    """

    def __init__(self, settings: Mapping[str, Any], node: str, seconds: float = SECONDS) -> None:
        self.node, self.numbers = node, itertools.count(1)
        try:
            self.socket = connect(settings, node, seconds)
            self.send(packed(0, bytes(8), SESSION_MILLISECONDS, bytes(8), blob(bytes(16)), False))
            self.receive()
        except OSError as error:
            raise ZooKeeperError(f"ZooKeeper on {node} does not answer: {error}") from error

    def __enter__(self) -> "Client":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        with suppress(OSError):  # if this fails, the server ends the session after a few seconds
            self.send(packed(next(self.numbers), END))
        self.socket.close()

    def log_in(self, account: str, password: str) -> None:
        """Add an account to this session."""
        self.call(LOG_IN, 0, "digest", f"{account}:{password}", number=LOGIN_NUMBER)

    def call(self, operation: int, *fields: bool | int | str | bytes | None, number: int = 0) -> Answer:
        """Send a request and return its answer. `number` is the request number, by default the next one."""
        number = number or next(self.numbers)
        try:
            self.send(packed(number, operation, *fields))
            answer = Answer(self.receive())
            while answer.number() != number:
                answer = Answer(self.receive())
        except OSError as error:
            raise ZooKeeperError(f"ZooKeeper on {self.node} does not answer: {error}") from error
        answer.number("q")  # skips the id of the last transaction (zxid)
        if code := answer.number():
            raise ZooKeeperError(f"ZooKeeper on {self.node}: {REASONS.get(code, f'error {code}')}", code)
        return answer

    def get(self, path: str) -> tuple[bytes, int]:
        """Return the value of a key, and the transaction id (zxid) of its last change."""
        answer = self.call(GET, path, False)
        value, _ = answer.blob(), answer.number("q")
        return value, answer.number("q")

    def create(self, path: str, value: bytes, rights: Sequence[Right]) -> None:
        """Create a key."""
        self.call(CREATE, path, blob(value), rights_field(rights), 0)

    def write(self, path: str, value: bytes) -> None:
        """Change the value of a key."""
        self.call(SET, path, blob(value), -1)

    def delete(self, path: str) -> None:
        """Delete a key."""
        self.call(DELETE, path, -1)

    def children(self, path: str) -> list[str]:
        """Return the names of the keys below a key."""
        answer = self.call(CHILDREN, path, False)
        return [answer.text() for _ in range(answer.number())]

    def rights(self, path: str) -> set[Right]:
        """Return who has which rights on a key."""
        answer = self.call(GET_RIGHTS, path)
        return {Right(answer.number(), answer.text(), answer.text()) for _ in range(answer.number())}

    def set_rights(self, path: str, rights: Sequence[Right]) -> None:
        """Replace the rights on a key."""
        self.call(SET_RIGHTS, path, rights_field(rights), -1)

    def send(self, data: bytes) -> None:
        """Send a message."""
        self.socket.sendall(blob(data))

    def receive(self) -> bytes:
        """Return the next message."""
        [length] = struct.unpack(">i", self.read(4))
        return self.read(length)

    def read(self, length: int) -> bytes:
        """Read exactly `length` bytes."""
        data = b""
        while len(data) < length:
            if not (part := self.socket.recv(length - len(data))):
                raise ConnectionError("it ended the connection")
            data += part
        return data


def connect(settings: Mapping[str, Any], node: str, seconds: float) -> ssl.SSLSocket:
    """Return a connection to a member."""
    address = settings["addresses"][node]
    plain = socket.create_connection((address, settings.get("port", CLIENT_PORT)), seconds)
    return tls_context(settings).wrap_socket(plain, server_hostname=address)


def statistics(settings: Mapping[str, Any], node: str, seconds: float = SECONDS) -> dict[str, str]:
    """Return the statistics of a member: mntr in "ZooKeeper Administrator's Guide", "The Four Letter Words".

    The result is empty if the member has no majority. Raises ZooKeeperError if the member does not answer.
    """
    data = b""
    try:
        with connect(settings, node, seconds) as connection:
            connection.sendall(b"mntr")
            while part := connection.recv(1 << 16):
                data += part
    except OSError as error:
        raise ZooKeeperError(f"ZooKeeper on {node} does not answer: {error}") from error
    rows = (line.partition("\t") for line in data.decode(errors="replace").splitlines())
    return {name: value for name, separator, value in rows if separator}
