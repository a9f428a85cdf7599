"""The trusted storage pool of GlusterFS: the nodes that know each other and all volumes."""

import os
import socket

from cluster_node.base.commands import output
from cluster_node.base.files import write_atomically
from cluster_node.glusterfs.command import query
from cluster_node.glusterfs.settings import Settings

FOLDER = "/var/lib/glusterd"
MEMBER = 3  # state "Peer in Cluster" (glusterd-sm.h)
VERSION = 100000  # lowest operating version of the supported releases; a newer pool raises it
PORT, CONNECT_SECONDS, ANSWER_SECONDS = 24007, 1, 10


def members(other: str = "") -> dict[str, str]:
    """Return the IDs of all members of the pool by address, or an empty dictionary if there is no answer.

    `other` is the address of the node to ask. By default, this node is asked.
    """
    host = [f"--remote-host={other}"] if other else []
    text = output("gluster", "--mode=script", *host, "pool", "list", seconds=ANSWER_SECONDS)
    rows = [line.split() for line in text.splitlines()[1:]]  # without the header
    return {other if row[1] == "localhost" else resolved(row[1]): row[0] for row in rows if len(row) > 2}


def connected(other: str = "") -> set[str]:
    """Return the IDs of the members with which a node has completed its handshake, and the node's own ID.

    `other` is the address of the node to ask. By default, this node is asked.
    """
    host = [f"--remote-host={other}"] if other else []
    peers = query(*host, "pool", "list").iter("peer")
    ready = (row for row in peers if row.findtext("connected") == "1")
    return {row.findtext("uuid", "") for row in ready if row.findtext("state", str(MEMBER)) == str(MEMBER)}


def resolved(name: str) -> str:
    """Return the address of a node. GlusterFS lists some nodes by host name."""
    try:
        return socket.gethostbyname(name)
    except OSError:
        return name


def answers(address: str) -> bool:
    """Return whether GlusterFS runs on a node. This check times out sooner than the gluster command would."""
    try:
        with socket.create_connection((address, PORT), CONNECT_SECONDS):
            return True
    except OSError:
        return False


def rejoin(settings: Settings) -> None:
    """Make this node rejoin the pool after the loss of its disk. Call this before GlusterFS starts.

    The node gets its former ID and the member list, and learns the rest from the members (documentation of
    GlusterFS, "Replacing a Host Machine with the Same Hostname").
    """
    if os.path.exists(f"{FOLDER}/glusterd.info"):
        return
    pools = (members(other) for other in settings.others if answers(other))
    if pool := next((found for found in pools if settings.address in found), None):
        own_id = pool.pop(settings.address)
        os.makedirs(f"{FOLDER}/peers", exist_ok=True)
        for address, its_id in pool.items():
            peer = f"uuid={its_id}\nstate={MEMBER}\nhostname1={address}\n"
            write_atomically(f"{FOLDER}/peers/{its_id}", peer, 0o600)
        write_atomically(f"{FOLDER}/glusterd.info", f"UUID={own_id}\noperating-version={VERSION}\n", 0o600)
