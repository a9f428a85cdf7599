"""Send commands to the admin socket of HAProxy on this node (see section 9.3 of its management guide)."""

import socket

SOCKET, TIMEOUT = "/run/haproxy/admin.sock", 5


def send_command(command: str) -> str:
    """Send a command, and return the response. Raises OSError if HAProxy does not respond."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT)
        connection.connect(SOCKET)
        connection.sendall(f"{command}\n".encode())
        with connection.makefile(encoding="utf-8", errors="replace") as file:
            return file.read()
