"""Start the bricks that GlusterFS failed to start.

A node that has missed a change of the volumes takes it over when glusterd starts. glusterd then picks a random
port for each brick, and does not wait until the brick listens. Two bricks can therefore get the same port. One of
them exits, and glusterd does not start it again.
"""

import time
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs import copies, pool
from cluster_node.glusterfs.command import gluster
from cluster_node.glusterfs.settings import Settings

PAUSE_SECONDS, MAX_ROUNDS = 3, 40
SETTLED_SECONDS = 20  # a brick that cannot listen has exited by then


def start_missing(settings: Settings) -> None:
    """Watch this node's bricks after glusterd has started, until all have been running for a while."""
    while not has_peer():  # glusterd starts no brick before it has compared its definitions with another member
        time.sleep(PAUSE_SECONDS)
    for _ in range(MAX_ROUNDS):
        time.sleep(PAUSE_SECONDS)
        pids = {share.name: copies.brick_pid(share.name) for share in copies.active_shares(settings)}
        if all(pid and copies.process_age(pid) > SETTLED_SECONDS for pid in pids.values()):
            return
        for name in (name for name, pid in pids.items() if pid is None):
            print(f"start the brick of share {name}", flush=True)
            with suppress(RefusedError):  # the next round tries again
                gluster("volume", "start", name, "force")


def has_peer() -> bool:
    """Return whether another member has accepted this node."""
    try:
        return len(pool.connected_members()) > 1
    except RefusedError:
        return False
