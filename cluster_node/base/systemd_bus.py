"""Query systemd through D-Bus.

Ansible modules use this file through a link in `module_utils`, and other programs on nodes through
`sessions.bundle_module`. It must import only the standard library.

This is faster than `systemctl show`. That command makes systemd compute all properties of each unit, which takes
ten times as long as querying only the few properties that are needed.

The protocol is described at https://dbus.freedesktop.org/doc/dbus-specification.html
"""

import os
import re
import socket
import struct
from collections.abc import Iterable, Sequence
from typing import Any

PRIVATE_SOCKET = "/run/systemd/private"  # the socket that systemctl uses for root; it bypasses dbus-daemon
SYSTEM_BUS_SOCKET = "/run/dbus/system_bus_socket"
DAEMON = "org.freedesktop.DBus"
OBJECT, BUS = "/org/freedesktop/systemd1", "org.freedesktop.systemd1"
LOGIN = b"\0AUTH EXTERNAL 30\r\nBEGIN\r\n"  # authenticates as root: "30" is the UID "0" in hex
HEADER = struct.Struct("<BBBBIII")  # byte order, type, flags, version, length of body, serial, length of fields
REPLY, REPLY_SERIAL = 2, 5  # the message type of a reply, and the header field with the serial number of its call
NUMBER_FORMATS = {"b": "<I", "i": "<i", "u": "<I", "x": "<q", "t": "<Q"}
TIMEOUT_SECONDS = 25  # as in systemctl; systemd does not respond during a daemon-reload
Call = tuple[str, ...]  # path, interface, method, arguments


def properties(names: Sequence[str], wanted: Sequence[str]) -> "list[dict[str, Any]]":
    """Return the wanted properties of each unit.

    A property is None if the unit does not have it. Raise OSError if systemd does not respond.

    Args:
        wanted: Properties with their interface, for example `Unit.ActiveState` or `Service.MainPID`.
    """
    pairs = [full_name.split(".") for full_name in wanted]
    values = iter(
        call_methods(
            [property_call(unit_path(name), f"{BUS}.{kind}", key) for name in names for kind, key in pairs]
        )
    )
    return [{key: next(values) for _, key in pairs} for _ in names]


def property_call(path: str, interface: str, name: str) -> Call:
    """Return the method call that reads a property."""
    return path, "org.freedesktop.DBus.Properties", "Get", interface, name


def is_enabled_call(name: str) -> Call:
    """Return the method call that checks whether a unit starts at boot, like `systemctl is-enabled`."""
    return OBJECT, f"{BUS}.Manager", "GetUnitFileState", name


def unit_path(unit: str) -> str:
    """Return the D-Bus object path of a unit."""
    return f"{OBJECT}/unit/" + re.sub("[^A-Za-z0-9]|^[0-9]", lambda match: f"_{ord(match[0]):02x}", unit)


def call_methods(calls: Iterable[Call]) -> "list[Any]":
    """Send the calls to systemd and return their results. The result of a failed call is None.

    Raise OSError if systemd does not respond.
    """
    socket_path = PRIVATE_SOCKET if os.path.exists(PRIVATE_SOCKET) else SYSTEM_BUS_SOCKET
    hello = (
        encode_message(1, ("/org/freedesktop/DBus", DAEMON, "Hello"), DAEMON)
        if socket_path == SYSTEM_BUS_SOCKET
        else b""
    )
    messages = [encode_message(serial, call) for serial, call in enumerate(calls, 2)]
    results: dict[int, Any] = {}
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT_SECONDS)
        connection.connect(socket_path)
        connection.sendall(LOGIN)
        with connection.makefile("rb") as stream:
            if not stream.readline().startswith(b"OK"):
                raise ConnectionRefusedError(socket_path)
            # systemd ignores messages that arrive together with the login, so the calls are sent afterwards.
            connection.sendall(hello + b"".join(messages))
            while len(results) < len(messages) + bool(hello):
                results.update(read_reply(stream))
    return [results[serial] for serial in range(2, len(messages) + 2)]


def encode_message(serial: int, call: Call, receiver: str = BUS) -> bytes:
    """Encode a method call as a D-Bus message."""
    path, interface, method, *arguments = call
    body = b""
    for text in arguments:
        body = pad(body, 4) + encode_string(text)
    fields = b""
    for code, kind, text in ((1, b"o", path), (2, b"s", interface), (3, b"s", method), (6, b"s", receiver)):
        fields = pad(fields, 8) + bytes([code, 1]) + kind + b"\0" + encode_string(text)
    signature = bytes([len(arguments)]) + b"s" * len(arguments) + b"\0"
    fields = pad(fields, 8) + b"\x08\1g\0" + signature
    return pad(HEADER.pack(ord("l"), 1, 0, 1, len(body), serial, len(fields)) + fields, 8) + body


def encode_string(text: str) -> bytes:
    """Return a string in D-Bus encoding: its length, its bytes, and a zero byte."""
    return struct.pack("<I", len(text.encode())) + text.encode() + b"\0"


def pad(data: bytes, size: int) -> bytes:
    """Return the bytes, padded with zeros to a multiple of `size`."""
    return data + bytes(-len(data) % size)


def read_reply(stream: Any) -> "dict[int, Any]":
    """Read the next message. Return {serial number of the call: result}, or an empty dictionary for a signal."""
    order, kind, _, _, length, _, size = HEADER.unpack(read_exactly(stream, HEADER.size))
    if order != ord("l"):
        raise ConnectionError("systemd's reply is not little-endian")
    fields, body, offset = read_exactly(stream, size + -size % 8), read_exactly(stream, length), 0
    while offset < size:
        offset += -offset % 8
        code = fields[offset]
        value, offset = decode_variant(fields, offset + 1)
        if code == REPLY_SERIAL:
            return {value: decode_result(fields, body) if kind == REPLY else None}
    return {}


def read_exactly(stream: Any, size: int) -> bytes:
    """Read exactly `size` bytes. Raise ConnectionError if the connection closes first."""
    data: bytes = stream.read(size)
    if len(data) < size:
        raise ConnectionError("systemd closed the connection")
    return data


def decode_result(fields: bytes, body: bytes) -> Any:
    """Decode the single value in a message body, which is either a variant or a string."""
    return decode_variant(body, 0)[0] if b"\x08\1g\0\1v\0" in fields else decode_value("s", body, 0)[0]


def decode_variant(data: bytes, offset: int) -> "tuple[Any, int]":
    """Decode the variant (a type signature and a value) at `offset`. Return the value and the next offset."""
    end = offset + 1 + data[offset]
    return decode_value(data[offset + 1 : end].decode(), data, end + 1)


def decode_value(kind: str, data: bytes, offset: int) -> "tuple[Any, int]":
    """Decode a value of the D-Bus type `kind` at `offset`. Return the value and the next offset."""
    if kind in NUMBER_FORMATS:
        size = struct.calcsize(NUMBER_FORMATS[kind])
        offset += -offset % size
        return struct.unpack_from(NUMBER_FORMATS[kind], data, offset)[0], offset + size
    if kind == "g":
        return data[offset + 1 : offset + 1 + data[offset]].decode(), offset + 2 + data[offset]
    offset += -offset % 4
    start = offset + 4
    end = start + struct.unpack_from("<I", data, offset)[0]
    return (data[start:end].hex(), end) if kind == "ay" else (data[start:end].decode(), end + 1)
