"""Requests and responses of memcached's binary protocol."""

import socket
from collections.abc import Iterator

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.client import HEADER, Client

Pair = tuple[Client, socket.socket]


@pytest.fixture
def pair() -> Iterator[Pair]:
    """Return a client, and the socket of its server."""
    client_socket, server_socket = socket.socketpair()
    with client_socket, server_socket, client_socket.makefile("rb") as reader:
        yield Client(client_socket, reader), server_socket


def response(key: bytes = b"", value: bytes = b"", extras: bytes = b"", status: int = 0) -> bytes:
    body = extras + key + value
    return HEADER.pack(0x81, 0, len(key), len(extras), 0, status, len(body)) + body


def test_statistics_end_with_an_empty_response(pair: Pair) -> None:
    client, server = pair
    server.sendall(
        response(b"pid", b"7") + response(b"bytes", b"0") + response() + response(value=b"x", extras=bytes(4))
    )
    assert client.statistics() == {"pid": "7", "bytes": "0"}
    assert client.get("key") == "x"


def test_a_wrong_password_is_refused(pair: Pair) -> None:
    client, server = pair
    server.sendall(response(value=b"Auth failure.", status=0x20))
    with pytest.raises(RefusedError, match="Auth failure"):
        client.log_in("shop", "wrong")
    assert server.recv(100)[HEADER.size :] == b"PLAIN\0shop\0wrong"


def test_an_incomplete_response_is_an_error(pair: Pair) -> None:
    client, server = pair
    server.sendall(response(value=b"value")[:-1])
    server.shutdown(socket.SHUT_WR)
    with pytest.raises(ConnectionError):
        client.get("key")
