"""Prevent a Galera server from starting if it would form a second group.

A node that crashed as the only member of its group forms that group again at once, without contacting other nodes.
If `cluster recover --without` has started the other nodes in the meantime, both groups would accept writes.

Usage: galera-second-group [ADDRESS ...]   the addresses of the other nodes that hold data
"""

import socket
import sys

from cluster_node.galera.reform import DATA_DIR, PORT

TIMEOUT = 1.0  # seconds to wait for another node
REFUSAL = (
    "[ERROR] This node crashed as the only member of its group, but a server now runs on {others}. This node's "
    "server was not started, because it would form a second group. If the other nodes accept writes, move the "
    "files in {data} elsewhere, then run `cluster up`. Otherwise, run `cluster recover`."
)


def main() -> None:
    """Exit with an error if this node was the only member, and another node's server has started meanwhile."""
    if was_alone() and (started := [address for address in sys.argv[1:] if has_started(address)]):
        sys.exit(REFUSAL.format(others=", ".join(started), data=DATA_DIR))


def was_alone() -> bool:
    """Return whether this node crashed as its group's only member. A clean stop deletes the list of members."""
    try:
        return (DATA_DIR / "gvwstate.dat").read_bytes().count(b"\nmember: ") == 1
    except FileNotFoundError:
        return False


def has_started(address: str) -> bool:
    """Return whether a node's server is running and is not waiting for its group.

    A running server accepts TCP connections on PORT. The program reform.py listens for UDP on the same port, but
    only while the server waits for its group. If a UDP probe is refused, the server is therefore no longer
    waiting.
    """
    try:
        socket.create_connection((address, PORT), TIMEOUT).close()
    except OSError:
        return False
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.settimeout(TIMEOUT)
        try:
            probe.connect((address, PORT))
            probe.send(b"?")
            probe.recv(1)
        except OSError as error:
            return isinstance(error, ConnectionRefusedError)
    return False
