"""Connect to a server or a Sentinel (https://redis.io/docs/latest/develop/reference/protocol-spec/)."""

import socket
import ssl
from collections.abc import Sequence
from types import TracebackType
from typing import Any, NamedTuple

from cluster_node.base.errors import RefusedError

TIMEOUT_SECONDS = 2.0
ENCODING_ERRORS = "surrogateescape"  # preserves bytes in keys and values that are not valid UTF-8


class Login(NamedTuple):
    """The CA certificate and the credentials with which a client logs in.

    Attributes:
        authority: The file with the root CA certificate.
        user: The name of the account.
        passwords: The passwords to try, in order. During a rotation, there are two.
    """

    authority: str
    user: str
    passwords: Sequence[str]


class AnswerError(RefusedError):
    """An error that a server returned instead of a result."""


class UnreachableError(OSError):
    """A node neither accepts nor refuses a connection, because it is powered off or disconnected."""


class Client:
    """Sends commands through a connected socket."""

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock
        self._file = sock.makefile("rb")

    def __enter__(self) -> "Client":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        """Close the connection."""
        self._file.close()
        self._socket.close()

    def call(self, *args: object) -> Any:
        """Run a command. Return text, a number, None, or a list of these. Raises AnswerError if it fails."""
        parts = [str(arg).encode(errors=ENCODING_ERRORS) for arg in args]
        request = b"".join([b"*%d\r\n" % len(parts), *(b"$%d\r\n%b\r\n" % (len(part), part) for part in parts)])
        self._socket.sendall(request)
        return self._read()

    def info(self, section: str) -> dict[str, str]:
        """Return a section of INFO."""
        return dict(line.split(":", 1) for line in self.call("INFO", section).splitlines() if ":" in line)

    def _read(self) -> Any:
        """Return the next result."""
        line = self._file.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the connection was closed")
        kind, text = line[:1], line[1:-2].decode(errors=ENCODING_ERRORS)
        if kind == b"-":
            raise AnswerError(text)
        if kind == b":":
            return int(text)
        if kind == b"$":
            return None if text == "-1" else self._file.read(int(text) + 2)[:-2].decode(errors=ENCODING_ERRORS)
        if kind == b"*":
            return None if text == "-1" else [self._read() for _ in range(int(text))]
        return text


def connect(address: str, port: int, seconds: float) -> socket.socket:
    """Return a TCP connection.

    Raises ConnectionRefusedError if no program listens, and UnreachableError for any other failure.
    """
    try:
        return socket.create_connection((address, port), seconds)
    except ConnectionRefusedError:
        raise
    except OSError as error:
        raise UnreachableError(*error.args) from error


class Connection(Client):
    """An authenticated TLS connection.

    Raises OSError if the server does not respond, and AnswerError if it refuses the login.
    """

    def __init__(self, login: Login, address: str, port: int, seconds: float = TIMEOUT_SECONDS) -> None:
        context = ssl.create_default_context(cafile=login.authority)
        tcp_socket = connect(address, port, seconds)
        try:
            super().__init__(context.wrap_socket(tcp_socket, server_hostname=address))
        except OSError:
            tcp_socket.close()
            raise
        self._log_in(login)

    def __enter__(self) -> "Connection":
        return self

    def _log_in(self, login: Login) -> None:
        """Log in with the first password that is accepted."""
        last_error = AnswerError("no password is configured")
        for password in login.passwords:
            try:
                self.call("AUTH", login.user, password)
                return
            except AnswerError as error:
                last_error = error
        self.close()
        raise last_error
