"""Keep the definitions of the volumes equal on all members of the pool.

When two members connect, each takes over the other's definitions that have a higher version number, and restarts
their bricks. If the numbers are equal but the checksums differ, the members reject each other. A node that all
others reject starts no bricks.

GlusterFS 10 stores the unused option nfs.disable in each definition, and GlusterFS 11 leaves it out, so the two
releases reject each other. No command removes that option.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster_node.base.commands import systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs import pool
from cluster_node.glusterfs.settings import Settings
from cluster_node.glusterfs.volumes import list_volumes

UNUSED_OPTION = "nfs.disable"
UNUSED_LINE = re.compile(rf"^{re.escape(UNUSED_OPTION)}=.*\n", re.MULTILINE)
VERSION_LINE = re.compile(r"^version=\d+$", re.MULTILINE)
DROP_IN = Path("/run/systemd/system/glusterd.service.d/90-keep-bricks.conf")
KEEP_BRICKS = "[Service]\nKillMode=process\nExecStartPre=\n"
CONNECT_TIMEOUT = 60


def reconcile(settings: Settings) -> None:
    """Give this node definitions that the others accept once they have done the same. No brick stops for that.

    Only a node that is rejected for another reason restarts its bricks, when it takes over the pool's definitions.
    """
    if not pool.is_reachable(settings.address):
        return
    members, rejected = pool.other_members(), pool.other_members(pool.PEER_REJECTED)
    if has_unused_option():
        expected = pool.list_members().keys() & settings.other_peers
        if rejected or all(map(pool.is_reachable, expected)):  # an absent member would keep the option
            rewrite(UNUSED_LINE, "", len(members))
            print(f"remove the option {UNUSED_OPTION} from the definitions of the shares")
    elif len(rejected) == len(members) > 1 and not any(map(has_unused_option, members)):
        rewrite(VERSION_LINE, "version=0", len(members))
        print("take over the definitions of the shares from the other nodes")


def has_unused_option(remote_host: str = "") -> bool:
    """Return whether a volume has the option. GlusterFS 11 keeps it in memory, and would pass it on."""
    return any(UNUSED_OPTION in volume.options for volume in list_volumes(remote_host).values())


def rewrite(line: re.Pattern[str], replacement: str, members: int) -> None:
    """Replace a line in all definitions, and wait until this many members have connected again."""
    with daemon_stopped():
        for path in Path(pool.GLUSTERD_DIR).glob("vols/*/info"):
            write_atomically(str(path), line.sub(replacement, path.read_text(encoding="utf-8")), 0o600)
    failure = "GlusterFS did not connect to the other nodes again. Next: see /var/log/glusterfs/glusterd.log"
    wait_for(lambda: connected_count() >= members, CONNECT_TIMEOUT, failure, 0.5)


def connected_count() -> int:
    """Return the number of other members that are connected, or -1 while glusterd does not answer."""
    try:
        return len(pool.other_members())
    except RefusedError:
        return -1


@contextmanager
def daemon_stopped() -> Iterator[None]:
    """Stop glusterd for the time of the block. The bricks keep serving their clients."""
    DROP_IN.parent.mkdir(parents=True, exist_ok=True)
    DROP_IN.write_text(KEEP_BRICKS, encoding="utf-8")
    try:
        systemctl("daemon-reload")
        systemctl("stop", "glusterd")
        yield
    finally:
        systemctl("start", "glusterd")
        DROP_IN.unlink()
        systemctl("daemon-reload")
