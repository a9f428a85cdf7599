"""Check whether rsyslog listens on its port.

rsyslog tries to bind only once. If its address does not exist yet, it keeps running without listening.
"""

import re
import socket
import sys

INPUT = re.compile(r'^input\(.*address="([0-9.]+)" port="(\d+)"', re.MULTILINE)
SOCKET_TABLE = "/proc/net/tcp"  # see proc(5); listening sockets are listed first
TCP_LISTEN = "0A"  # a value in the column with the socket's state


def is_listening(config: str) -> bool:
    """Return whether a program listens on the address and port in a configuration file.

    Return True if the file is missing or has no address.
    """
    try:
        with open(config, encoding="utf-8") as file:
            match = INPUT.search(file.read())
    except FileNotFoundError:
        return True
    return match is None or is_open(match[1], int(match[2]))


def is_open(address: str, port: int) -> bool:
    """Return whether a program listens on this address and port."""
    local = f"{int.from_bytes(socket.inet_aton(address), sys.byteorder):08X}:{port:04X}"
    with open(SOCKET_TABLE, encoding="ascii") as file:
        return any(line.split()[1:4:2] == [local, TCP_LISTEN] for line in file)
