"""Connect rsync to a TLS connection."""

import select
import socket
import ssl
from collections.abc import Callable
from contextlib import suppress

CHUNK_BYTES = 1 << 18
CHECK_SECONDS = 0.1
WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


def relay(first: socket.socket, second: socket.socket, is_wanted: Callable[[], bool]) -> None:
    """Pass data in both directions, until a socket is closed or `is_wanted` returns False.

    One thread serves both directions, because two threads must not use the same TLS connection.
    """
    first.setblocking(False)
    second.setblocking(False)
    # what each socket has yet to send
    directions, pending = (((first, second), (second, first)), {first: b"", second: b""})
    with suppress(OSError, EOFError):  # rsync reports a broken connection itself
        while is_wanted():
            if not any([forward(source, target, pending) for source, target in directions]):  # noqa: C419
                readers = [source for source, target in directions if not pending[target]]
                select.select(readers, [sock for sock, data in pending.items() if data], [], CHECK_SECONDS)


def forward(source: socket.socket, target: socket.socket, pending: dict[socket.socket, bytes]) -> bool:
    """Forward some data, and return False if that would block. Raises EOFError if the source is closed."""
    try:
        pending[target] = pending[target] or source.recv(CHUNK_BYTES)
        if not pending[target]:
            raise EOFError
        pending[target] = pending[target][target.send(pending[target]) :]
    except WOULD_BLOCK:
        return False
    return True
