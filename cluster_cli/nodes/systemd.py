"""Ask systemd over D-Bus. Programs for nodes import this module (sessions.importing).

`systemctl show` makes systemd compute all properties of each unit, which takes ten times as long as asking for
only the few that are needed.
The protocol: https://dbus.freedesktop.org/doc/dbus-specification.html
"""

import re
import socket
import struct
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

PRIVATE = "/run/systemd/private"  # the socket that systemctl uses for root; it bypasses dbus-daemon
PUBLIC = "/run/dbus/system_bus_socket"
DAEMON = "org.freedesktop.DBus"
OBJECT, BUS = "/org/freedesktop/systemd1", "org.freedesktop.systemd1"
LOGIN = b"\0AUTH EXTERNAL 30\r\nBEGIN\r\n"  # as user 0
FIXED = struct.Struct("<BBBBIII")  # byte order, type, flags, version, length of body, serial, length of fields
REPLY, REPLY_SERIAL = 2, 5
NUMBERS = {"b": "<I", "i": "<i", "u": "<I", "x": "<q", "t": "<Q"}
Call = tuple[str, ...]  # path, interface, method, arguments


def properties(names: Sequence[str], wanted: Sequence[str]) -> "list[dict[str, Any]]":
    """Return the wanted properties of each unit.

    A property is None if the unit does not have it. Raise OSError if systemd does not answer.

    Args:
        wanted: Properties with their interface, for example `Unit.ActiveState` or `Service.MainPID`.
    """
    pairs = [each.split(".") for each in wanted]
    found = iter(ask([get(path_of(name), f"{BUS}.{kind}", key) for name in names for kind, key in pairs]))
    return [{key: next(found) for _, key in pairs} for _ in names]


def get(path: str, interface: str, name: str) -> Call:
    """Return the call for a property."""
    return path, "org.freedesktop.DBus.Properties", "Get", interface, name


def at_boot(name: str) -> Call:
    """Return the call that asks whether a unit starts at boot, like `systemctl is-enabled`."""
    return OBJECT, f"{BUS}.Manager", "GetUnitFileState", name


def path_of(unit: str) -> str:
    """Return the path of a unit's object."""
    return f"{OBJECT}/unit/" + re.sub("[^A-Za-z0-9]|^[0-9]", lambda found: f"_{ord(found[0]):02x}", unit)


def ask(calls: Iterable[Call]) -> "list[Any]":
    """Return the result of each call, None for an error. Raise OSError if systemd does not answer."""
    place = PRIVATE if Path(PRIVATE).exists() else PUBLIC
    hello = message(1, ("/org/freedesktop/DBus", DAEMON, "Hello"), DAEMON) if place == PUBLIC else b""
    messages = [message(serial, call) for serial, call in enumerate(calls, 2)]
    found: dict[int, Any] = {}
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(10)
        connection.connect(place)
        connection.sendall(LOGIN)
        with connection.makefile("rb") as answers:
            if not answers.readline().startswith(b"OK"):
                raise ConnectionRefusedError(place)
            connection.sendall(hello + b"".join(messages))  # systemd ignores messages that arrive with the login
            while len(found) < len(messages) + bool(hello):
                found.update(reply(answers))
    return [found[serial] for serial in range(2, len(messages) + 2)]


def message(serial: int, call: Call, receiver: str = BUS) -> bytes:
    """Return a method call as bytes."""
    path, interface, method, *arguments = call
    body = b""
    for text in arguments:
        body = padded(body, 4) + string(text)
    fields = b""
    for code, kind, text in ((1, b"o", path), (2, b"s", interface), (3, b"s", method), (6, b"s", receiver)):
        fields = padded(fields, 8) + bytes([code, 1]) + kind + b"\0" + string(text)
    signature = bytes([len(arguments)]) + b"s" * len(arguments) + b"\0"
    fields = padded(fields, 8) + b"\x08\1g\0" + signature
    return padded(FIXED.pack(ord("l"), 1, 0, 1, len(body), serial, len(fields)) + fields, 8) + body


def string(text: str) -> bytes:
    """Return a string in D-Bus encoding: its length, its bytes, and a zero byte."""
    return struct.pack("<I", len(text.encode())) + text.encode() + b"\0"


def padded(data: bytes, size: int) -> bytes:
    """Return the bytes, padded with zeros to a multiple of `size`."""
    return data + bytes(-len(data) % size)


def reply(answers: Any) -> "dict[int, Any]":
    """Read the next message. Return {serial number of the call: result}, or an empty dictionary for a signal."""
    order, kind, _, _, length, _, size = FIXED.unpack(exactly(answers, FIXED.size))
    if order != ord("l"):
        raise ConnectionError("systemd uses another byte order")
    fields, body, at = exactly(answers, size + -size % 8), exactly(answers, length), 0
    while at < size:
        at += -at % 8
        code = fields[at]
        value, at = variant(fields, at + 1)
        if code == REPLY_SERIAL:
            return {value: result(fields, body) if kind == REPLY else None}
    return {}


def exactly(answers: Any, size: int) -> bytes:
    """Read this number of bytes. Raise ConnectionError if there are fewer."""
    data: bytes = answers.read(size)
    if len(data) < size:
        raise ConnectionError("systemd closed the connection")
    return data


def result(fields: bytes, body: bytes) -> Any:
    """Return the only value in a body: a variant, or a text."""
    return variant(body, 0)[0] if b"\x08\1g\0\1v\0" in fields else read("s", body, 0)[0]


def variant(data: bytes, at: int) -> "tuple[Any, int]":
    """Decode the variant at `at`: a type signature, then a value. Return the value and the position after it."""
    end = at + 1 + data[at]
    return read(data[at + 1 : end].decode(), data, end + 1)


def read(kind: str, data: bytes, at: int) -> "tuple[Any, int]":
    """Decode a value of the D-Bus type `kind` at `at`. Return the value and the position after it."""
    if kind in NUMBERS:
        size = struct.calcsize(NUMBERS[kind])
        at += -at % size
        return struct.unpack_from(NUMBERS[kind], data, at)[0], at + size
    if kind == "g":
        return data[at + 1 : at + 1 + data[at]].decode(), at + 2 + data[at]
    at += -at % 4
    begin = at + 4
    end = begin + struct.unpack_from("<I", data, at)[0]
    return (data[begin:end].hex(), end) if kind == "ay" else (data[begin:end].decode(), end + 1)
