"""systemd properties are read over D-Bus. The fake server replies as systemd 257 does."""

import socket
import struct
from collections.abc import Iterator
from pathlib import Path
from threading import Thread

import pytest

from cluster_node.base import systemd_bus
from cluster_node.base.systemd_bus import (
    HEADER,
    encode_string,
    is_enabled_call,
    pad,
)

STATE = b"\1s\0\0" + encode_string("active")  # a variant
PID = b"\1u\0\0" + struct.pack("<I", 480)


def reply(serial: int, kind: int, signature: bytes, body: bytes) -> bytes:
    fields = b"\5\1u\0" + struct.pack("<I", serial) + b"\x08\1g\0" + bytes([len(signature)]) + signature + b"\0"
    return pad(HEADER.pack(ord("l"), kind, 1, 1, len(body), 1, len(fields)) + fields, 8) + body


SIGNAL = pad(HEADER.pack(ord("l"), 4, 1, 1, 0, 1, 6) + b"\x08\1g\0\0\0", 8)
REPLIES = [
    SIGNAL,
    reply(3, 2, b"v", PID),  # the replies are out of order
    reply(2, 2, b"v", STATE),
    reply(4, 3, b"s", encode_string("Unit missing.service does not exist.")),
]


@pytest.fixture(autouse=True)
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr(systemd_bus, "PRIVATE_SOCKET", str(tmp_path / "private"))

    def serve() -> None:
        connection, _ = server.accept()
        with connection:
            assert connection.recv(4096) == systemd_bus.LOGIN
            connection.sendall(b"OK 1234\r\n")
            assert connection.recv(4096).startswith(b"l\1")
            connection.sendall(b"".join(REPLIES))

    with socket.socket(socket.AF_UNIX) as server:
        server.bind(systemd_bus.PRIVATE_SOCKET)
        server.listen()
        thread = Thread(target=serve)
        thread.start()
        yield
        thread.join(5)


def test_results_are_in_the_order_of_the_calls() -> None:
    state, pid = (
        systemd_bus.property_call(systemd_bus.unit_path("node-1.service"), "", name)
        for name in ("ActiveState", "MainPID")
    )
    assert systemd_bus.call_methods([state, pid, is_enabled_call("missing.service")]) == ["active", 480, None]


def test_a_closed_connection_is_an_error() -> None:
    with pytest.raises(ConnectionError):
        systemd_bus.call_methods([is_enabled_call(str(number)) for number in range(4)])
