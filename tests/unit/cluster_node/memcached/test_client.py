"""Requests and answers of the binary protocol."""

import socket
from collections.abc import Iterator

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.client import HEADER, Client

Pair = tuple[Client, socket.socket]


@pytest.fixture
def pair() -> Iterator[Pair]:
    """Return a client, and the socket of its server."""
    near, far = socket.socketpair()
    with near, far, near.makefile("rb") as answers:
        yield Client(near, answers), far


def answer(key: bytes = b"", value: bytes = b"", extras: bytes = b"", status: int = 0) -> bytes:
    body = extras + key + value
    return HEADER.pack(0x81, 0, len(key), len(extras), 0, status, len(body)) + body


def test_statistics_end_with_an_empty_answer(pair: Pair) -> None:
    client, server = pair
    server.sendall(answer(b"pid", b"7") + answer(b"bytes", b"0") + answer() + answer(value=b"x", extras=bytes(4)))
    assert client.statistics() == {"pid": "7", "bytes": "0"}
    assert client.get("key") == "x"


def test_a_wrong_password_is_refused(pair: Pair) -> None:
    client, server = pair
    server.sendall(answer(value=b"Auth failure.", status=0x20))
    with pytest.raises(RefusedError, match="Auth failure"):
        client.log_in("shop", "wrong")
    assert server.recv(100)[HEADER.size :] == b"PLAIN\0shop\0wrong"


def test_an_incomplete_answer_is_an_error(pair: Pair) -> None:
    client, server = pair
    server.sendall(answer(value=b"value")[:-1])
    server.shutdown(socket.SHUT_WR)
    with pytest.raises(ConnectionError):
        client.get("key")
