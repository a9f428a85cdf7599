"""Query and rejoin GlusterFS's trusted storage pool. Each member knows all other members and all volumes."""

import os
import socket

from cluster_node.base.commands import command_output
from cluster_node.base.files import write_atomically
from cluster_node.glusterfs.command import query
from cluster_node.glusterfs.settings import Settings

GLUSTERD_DIR = "/var/lib/glusterd"
PEER_IN_CLUSTER, PEER_REJECTED = 3, 6  # states of a member (glusterd-sm.h)
OPERATING_VERSION = 100000  # op-version of the oldest supported release; a newer pool raises it on joining
PORT, CONNECT_TIMEOUT, RESPONSE_TIMEOUT = 24007, 1, 10


def list_members(remote_host: str = "") -> dict[str, str]:
    """Return the IDs of all members of the pool by address, or an empty dictionary if there is no response.

    `remote_host` is the address of the node to query. By default, this node is queried.
    """
    host_args = [f"--remote-host={remote_host}"] if remote_host else []
    text = command_output("gluster", "--mode=script", *host_args, "pool", "list", seconds=RESPONSE_TIMEOUT)
    rows = [line.split() for line in text.splitlines()[1:]]  # without the header
    return {
        remote_host if row[1] == "localhost" else resolve_address(row[1]): row[0] for row in rows if len(row) > 2
    }


def connected_members(remote_host: str = "") -> set[str]:
    """Return a node's own ID, and the IDs of the members with which that node has completed its handshake.

    `remote_host` is the address of the node to query. By default, this node is queried.
    """
    host_args = [f"--remote-host={remote_host}"] if remote_host else []
    peers = query(*host_args, "pool", "list").iter("peer")
    ready = (row for row in peers if row.findtext("connected") == "1")
    return {
        row.findtext("uuid", "")
        for row in ready
        if row.findtext("state", str(PEER_IN_CLUSTER)) == str(PEER_IN_CLUSTER)
    }


def other_members(state: int | None = None) -> list[str]:
    """Return the names of the other members that are connected. With `state`, return only those in that state."""
    return [
        row.findtext("hostname", "")
        for row in query("peer", "status").iter("peer")
        if row.findtext("connected") == "1" and state in (None, int(row.findtext("state", "0")))
    ]


def resolve_address(name: str) -> str:
    """Return the address of a node. GlusterFS lists some nodes by host name."""
    try:
        return socket.gethostbyname(name)
    except OSError:
        return name


def is_reachable(address: str) -> bool:
    """Return whether GlusterFS runs on a node. This check times out sooner than the gluster command would."""
    try:
        with socket.create_connection((address, PORT), CONNECT_TIMEOUT):
            return True
    except OSError:
        return False


def rejoin(settings: Settings) -> None:
    """Make this node rejoin the pool after the loss of its disk. Call this before GlusterFS starts.

    This function restores the node's former ID and the member list. The members send the node everything else
    (GlusterFS's documentation, "Replacing a Host Machine with the Same Hostname").
    """
    if os.path.exists(f"{GLUSTERD_DIR}/glusterd.info"):
        return
    pools = (list_members(other) for other in settings.other_peers if is_reachable(other))
    if pool := next((candidate for candidate in pools if settings.address in candidate), None):
        own_id = pool.pop(settings.address)
        os.makedirs(f"{GLUSTERD_DIR}/peers", exist_ok=True)
        for address, peer_id in pool.items():
            peer = f"uuid={peer_id}\nstate={PEER_IN_CLUSTER}\nhostname1={address}\n"
            write_atomically(f"{GLUSTERD_DIR}/peers/{peer_id}", peer, 0o600)
        write_atomically(
            f"{GLUSTERD_DIR}/glusterd.info", f"UUID={own_id}\noperating-version={OPERATING_VERSION}\n", 0o600
        )
