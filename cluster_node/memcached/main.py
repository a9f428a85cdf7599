"""Manage Memcached on this node. Usage: memcached STEP

  write_accounts   create the accounts; run this before the server starts
  reload           apply changed accounts or a renewed certificate
  check            fail if the server does not answer

On failure, the program prints the reason and exits with code 1.
"""

import sys
from collections.abc import Callable, Mapping

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.accounts import write_accounts
from cluster_node.memcached.client import connection, session
from cluster_node.memcached.settings import Settings, read_settings


def reload(settings: Settings) -> None:
    """Apply changes without a restart, because a restart would empty the cache.

    Reloading a certificate needs the text protocol, which is disabled on a server with accounts. Such a server
    therefore reloads only its accounts.
    """
    if settings.accounts:
        write_accounts(settings)
    elif settings.authority:
        # Do not verify the server's certificate, because it might have expired before it was renewed. This is
        # safe, because the command contains nothing secret.
        with connection(settings, verify=False) as sock, sock.makefile("rb") as reader:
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
