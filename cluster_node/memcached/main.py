"""Manage Memcached on this node. Usage: memcached STEP

  write_accounts      create the accounts; run this before the server starts
  reload              apply changed accounts or a renewed certificate
  close_connections   if that has removed an account, make all clients log in again; run this as root
  check               fail if the server does not answer

On failure, the program prints the reason and exits with code 1.
"""

import socket
import sys
from collections.abc import Callable, Mapping

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.accounts import close_connections, write_accounts
from cluster_node.memcached.client import TIMEOUT, connection, session
from cluster_node.memcached.settings import Settings, read_settings


def reload(settings: Settings) -> None:
    """Apply changes without a restart, because a restart would empty the cache."""
    write_accounts(settings)
    if settings.admin_port:
        with socket.create_connection(("127.0.0.1", settings.admin_port), TIMEOUT) as sock:
            load_certificate(sock)
    elif settings.authority and not settings.accounts:
        # The server's certificate may have expired before it was renewed. The command contains nothing secret.
        with connection(settings, verify=False) as sock:
            load_certificate(sock)


def load_certificate(sock: socket.socket) -> None:
    """Make the server read its certificate again. Only the text protocol has this command."""
    with sock.makefile("rb") as reader:
        sock.sendall(b"refresh_certs\r\n")
        if (reply := reader.readline().decode().strip()) != "OK":
            raise RefusedError(f"Memcached did not load its certificate: {reply}")


def check(settings: Settings) -> None:
    """Raise OSError or RefusedError if the server does not respond."""
    with session(settings) as client:
        client.statistics()


STEPS: Mapping[str, Callable[[Settings], None]] = {
    "write_accounts": write_accounts,
    "reload": reload,
    "close_connections": close_connections,
    "check": check,
}


def main() -> None:
    """Run the step that is given on the command line."""
    if len(sys.argv) != 2 or sys.argv[1] not in STEPS:
        sys.exit(__doc__)
    try:
        STEPS[sys.argv[1]](read_settings())
    except (RefusedError, OSError) as error:
        sys.exit(str(error))
