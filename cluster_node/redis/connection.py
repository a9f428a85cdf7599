"""A connection to a server or a Sentinel (https://redis.io/docs/latest/develop/reference/protocol-spec/)."""

import socket
import ssl
from collections.abc import Sequence
from types import TracebackType
from typing import Any, NamedTuple

from cluster_node.base.errors import RefusedError

SECONDS = 2.0
ANY_BYTES = "surrogateescape"  # preserves bytes in keys and values that are not valid UTF-8


class Login(NamedTuple):
    """What a client needs to log in.

    Attributes:
        authority: The file with the root certificate.
        user: The name of the account.
        passwords: The passwords to try in turn. During a rotation, there are two.
    """

    authority: str
    user: str
    passwords: Sequence[str]


class AnswerError(RefusedError):
    """An error that a server returned instead of a result."""


class UnreachableError(OSError):
    """A node neither accepts nor refuses a connection: it is off or disconnected."""


class Client:
    """Commands over a connected socket."""

    def __init__(self, connected: socket.socket) -> None:
        self._socket = connected
        self._file = connected.makefile("rb")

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

    def call(self, *words: object) -> Any:
        """Return the result of a command: text, a number, None, or a list of these. Raises AnswerError."""
        parts = [str(word).encode(errors=ANY_BYTES) for word in words]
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
        kind, text = line[:1], line[1:-2].decode(errors=ANY_BYTES)
        if kind == b"-":
            raise AnswerError(text)
        if kind == b":":
            return int(text)
        if kind == b"$":
            return None if text == "-1" else self._file.read(int(text) + 2)[:-2].decode(errors=ANY_BYTES)
        if kind == b"*":
            return None if text == "-1" else [self._read() for _ in range(int(text))]
        return text


def connect(address: str, port: int, seconds: float) -> socket.socket:
    """Return a TCP connection. Raises ConnectionRefusedError if no program listens, or UnreachableError."""
    try:
        return socket.create_connection((address, port), seconds)
    except ConnectionRefusedError:
        raise
    except OSError as error:
        raise UnreachableError(*error.args) from error


class Connection(Client):
    """An authenticated TLS connection.

    Raises OSError if the server does not answer, and AnswerError if it refuses the login.
    """

    def __init__(self, login: Login, address: str, port: int, seconds: float = SECONDS) -> None:
        context = ssl.create_default_context(cafile=login.authority)
        plain = connect(address, port, seconds)
        try:
            super().__init__(context.wrap_socket(plain, server_hostname=address))
        except OSError:
            plain.close()
            raise
        self._log_in(login)

    def __enter__(self) -> "Connection":
        return self

    def _log_in(self, login: Login) -> None:
        """Log in with the first password that is accepted."""
        refusal = AnswerError("there is no password")
        for password in login.passwords:
            try:
                self.call("AUTH", login.user, password)
                return
            except AnswerError as error:
                refusal = error
        self.close()
        raise refusal
