"""A ZooKeeper client that connects with TLS. See the "ZooKeeper Programmer's Guide"."""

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
from cluster_node.zookeeper.messages import AclEntry, Reply, encode_acl, encode_bytes, encode_fields

SETTINGS = "/etc/cluster/zookeeper/settings.json"  # this node's settings, written by the role `zookeeper`
CLIENT_PORT, PEER_PORT, ELECTION_PORT = 2281, 2888, 3888
TIMEOUT_SECONDS, SESSION_MILLISECONDS = 5.0, 10_000
ROOT = "root"
# The operation codes of requests.
CREATE, DELETE, GET, SET, GET_ACL, SET_ACL, CHILDREN, RECONFIGURE, LOG_IN, COUNT, CLOSE_SESSION = (
    1, 2, 4, 5, 6, 7, 8, 16, 100, 104, -11,
)  # fmt: skip
LOGIN_XID = -4  # the fixed request number (xid) of a login
NO_REPLY, NOT_READY, BUSY, NO_PERMISSION, NO_KEY = 0, -13, -14, -102, -101
REASONS = {
    NOT_READY: "the new members have no majority that is up to date",
    BUSY: "another membership change is in progress",
    NO_PERMISSION: "this account lacks the required permission",
    NO_KEY: "the key does not exist",
}


class ZooKeeperError(RefusedError):
    """A request failed. `code` is ZooKeeper's error code, or NO_REPLY if the member did not respond."""

    def __init__(self, reason: str, code: int = NO_REPLY) -> None:
        super().__init__(reason)
        self.code = code


class Client:
    """A session with one member. That member must reach a majority. All methods raise ZooKeeperError.

    Args:
        settings: The settings of the node that runs this program.
        node: The name of the member to connect to.
    """

    def __init__(self, settings: Mapping[str, Any], node: str, seconds: float = TIMEOUT_SECONDS) -> None:
        self.node, self.numbers = node, itertools.count(1)
        try:
            self.socket = connect(settings, node, seconds)
            self.send(encode_fields(0, bytes(8), SESSION_MILLISECONDS, bytes(8), encode_bytes(bytes(16)), False))
            self.receive()
        except OSError as error:
            raise ZooKeeperError(f"ZooKeeper on {node} does not answer: {error}") from error

    def __enter__(self) -> "Client":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        with suppress(OSError):  # if this fails, the server ends the session after a few seconds
            self.send(encode_fields(next(self.numbers), CLOSE_SESSION))
        self.socket.close()

    def log_in(self, account: str, password: str) -> None:
        """Authenticate this session as an account, in addition to any earlier logins."""
        self.call(LOG_IN, 0, "digest", f"{account}:{password}", number=LOGIN_XID)

    def call(self, operation: int, *fields: bool | int | str | bytes | None, number: int = 0) -> Reply:
        """Send a request and return its reply. `number` is the request number, by default the next one."""
        number = number or next(self.numbers)
        try:
            self.send(encode_fields(number, operation, *fields))
            reply = Reply(self.receive())
            while reply.number() != number:
                reply = Reply(self.receive())
        except OSError as error:
            raise ZooKeeperError(f"ZooKeeper on {self.node} does not answer: {error}") from error
        reply.number("q")  # skips the ID of the last transaction (zxid)
        if code := reply.number():
            raise ZooKeeperError(f"ZooKeeper on {self.node}: {REASONS.get(code, f'error {code}')}", code)
        return reply

    def get(self, path: str) -> tuple[bytes, int]:
        """Return the value of a key, and the transaction ID (zxid) of its last change."""
        reply = self.call(GET, path, False)
        value, _ = reply.blob(), reply.number("q")
        return value, reply.number("q")

    def create(self, path: str, value: bytes, acl: Sequence[AclEntry]) -> None:
        """Create a key."""
        self.call(CREATE, path, encode_bytes(value), encode_acl(acl), 0)

    def write(self, path: str, value: bytes) -> None:
        """Change the value of a key."""
        self.call(SET, path, encode_bytes(value), -1)

    def delete(self, path: str) -> None:
        """Delete a key."""
        self.call(DELETE, path, -1)

    def children(self, path: str) -> list[str]:
        """Return the names of the keys below a key."""
        reply = self.call(CHILDREN, path, False)
        return [reply.text() for _ in range(reply.number())]

    def rights(self, path: str) -> set[AclEntry]:
        """Return the ACL of a key."""
        reply = self.call(GET_ACL, path)
        return {AclEntry(reply.number(), reply.text(), reply.text()) for _ in range(reply.number())}

    def set_rights(self, path: str, acl: Sequence[AclEntry]) -> None:
        """Replace the ACL of a key."""
        self.call(SET_ACL, path, encode_acl(acl), -1)

    def send(self, data: bytes) -> None:
        """Send a message."""
        self.socket.sendall(encode_bytes(data))

    def receive(self) -> bytes:
        """Return the next message."""
        [length] = struct.unpack(">i", self.read(4))
        return self.read(length)

    def read(self, length: int) -> bytes:
        """Read exactly `length` bytes."""
        data = b""
        while len(data) < length:
            if not (part := self.socket.recv(length - len(data))):
                raise ConnectionError("it closed the connection")
            data += part
        return data


def connect(settings: Mapping[str, Any], node: str, seconds: float) -> ssl.SSLSocket:
    """Return a connection to a member."""
    address = settings["addresses"][node]
    tcp_socket = socket.create_connection((address, settings.get("port", CLIENT_PORT)), seconds)
    return tls_context(settings).wrap_socket(tcp_socket, server_hostname=address)


def read_statistics(settings: Mapping[str, Any], node: str, seconds: float = TIMEOUT_SECONDS) -> dict[str, str]:
    """Return the statistics that a member reports for the command `mntr`.

    See "The Four Letter Words" in the "ZooKeeper Administrator's Guide". The result is empty if the member cannot
    reach a majority. Raises ZooKeeperError if the member does not respond.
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
