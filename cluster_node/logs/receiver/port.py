"""Check whether rsyslog listens on its port.

rsyslog tries to bind only once. If its address does not exist yet, it keeps running without listening.
"""

import re
import socket
import sys

INPUT = re.compile(r'^input\(.*address="([0-9.]+)" port="(\d+)"', re.MULTILINE)
SOCKETS = "/proc/net/tcp"  # proc(5); listening sockets are first
LISTENS = "0A"


def listens(config: str) -> bool:
    """Return whether the address and port in a configuration file are open. True if the file names none."""
    try:
        with open(config, encoding="utf-8") as file:
            found = INPUT.search(file.read())
    except FileNotFoundError:
        return True
    return found is None or is_open(found[1], int(found[2]))


def is_open(address: str, port: int) -> bool:
    """Return whether a program listens on this address and port."""
    local = f"{int.from_bytes(socket.inet_aton(address), sys.byteorder):08X}:{port:04X}"
    with open(SOCKETS, encoding="ascii") as file:
        return any(line.split()[1:4:2] == [local, LISTENS] for line in file)
