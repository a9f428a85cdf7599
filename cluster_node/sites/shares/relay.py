"""Connect rsync to a TLS connection."""

import select
import socket
import ssl
from collections.abc import Callable
from contextlib import suppress

CHUNK = 1 << 18
CHECK_SECONDS = 0.1
NOT_NOW = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


def relay(one: socket.socket, other: socket.socket, is_wanted: Callable[[], bool]) -> None:
    """Pass data in both directions, until a socket is closed or `is_wanted` returns False.

    One thread serves both directions, because two threads must not use the same TLS connection.
    """
    one.setblocking(False)
    other.setblocking(False)
    directions, waiting = ((one, other), (other, one)), {one: b"", other: b""}  # what each socket has yet to send
    with suppress(OSError, EOFError):  # rsync reports a broken connection itself
        while is_wanted():
            if not any([forward(source, target, waiting) for source, target in directions]):  # noqa: C419
                readers = [source for source, target in directions if not waiting[target]]
                select.select(readers, [each for each, data in waiting.items() if data], [], CHECK_SECONDS)


def forward(source: socket.socket, target: socket.socket, waiting: dict[socket.socket, bytes]) -> bool:
    """Pass on some data, and return whether that was possible. Raises EOFError if the source is closed."""
    try:
        waiting[target] = waiting[target] or source.recv(CHUNK)
        if not waiting[target]:
            raise EOFError
        waiting[target] = waiting[target][target.send(waiting[target]) :]
    except NOT_NOW:
        return False
    return True
