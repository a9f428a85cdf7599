"""Results of a database server may hold any bytes."""

import socket
import struct

import pymysql
import pytest

from cluster_node.base.mysql import Server

END = b"\xfe\0\0\0\0"


def reply(value: bytes) -> bytes:
    """Return a server's packets for a result with one text column, `Info`, and one row."""
    column = b"\3def\0\0\0\4Info\0\x0c" + struct.pack("<HIBHBxx", 45, 255, 253, 0, 0)
    packets = (b"\1", column, END, bytes([len(value)]) + value, END)
    return b"".join(bytes([len(packet), 0, 0, number]) + packet for number, packet in enumerate(packets, 1))


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (b"INSERT '\x8c\xff'", r"INSERT '\x8c\xff'"),
        ("café 🐘".encode(), "café 🐘"),
        (b"cut \xe2\x82", r"cut \xe2\x82"),
    ],
)
def test_a_statement_with_any_bytes_is_read(value: bytes, text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    ours, theirs = socket.socketpair()

    def skip_login(connection: pymysql.Connection) -> None:
        vars(connection).update(_sock=ours, _rfile=ours.makefile("rb"), _current_timeout=None)

    monkeypatch.setattr(pymysql.connections.Connection, "connect", skip_login)
    theirs.sendall(reply(value))
    with theirs, Server() as server:
        assert server.rows("SHOW PROCESSLIST /* é */") == [{"Info": text}]
        assert theirs.recv(100).endswith("/* é */".encode())
