"""Recognise the GlusterFS clients that will never reach their share again.

A client stays with the servers and the volume that it first saw. It does not connect to a share that was created
again after the loss of all its nodes, or to one that is on other nodes now.
"""

import errno
import os
from collections.abc import Collection
from pathlib import Path

LOGS, PROCESSES = Path("/var/log/glusterfs"), Path("/proc")
OTHER_VOLUME = b"Volume-ID different"  # what a brick answers to the client of an earlier volume
RECENT_BYTES = 8192


def is_stale(pid: int, path: str, servers: Collection[str]) -> bool:
    """Return whether the client of a mount point is stale. `servers` are the share's nodes; Ceph has none."""
    try:
        args = os.fsdecode((PROCESSES / f"{pid}/cmdline").read_bytes()).split("\0")
    except OSError:  # the process has exited
        return False
    has_moved = not any(f"--volfile-server={server}" in args for server in servers)
    return bool(servers) and (has_moved or meets_other_volume(path)) and is_disconnected(path)


def meets_other_volume(path: str) -> bool:
    """Return whether the last lines of a client's log say that the bricks belong to another volume."""
    try:
        with (LOGS / f"{path[1:].replace('/', '-')}.log").open("rb") as log:
            log.seek(max(0, os.fstat(log.fileno()).st_size - RECENT_BYTES))
            return OTHER_VOLUME in log.read()
    except OSError:
        return False


def is_disconnected(path: str) -> bool:
    """Return whether a mount has no connection to its bricks."""
    try:
        os.statvfs(path)
    except OSError as error:
        return error.errno == errno.ENOTCONN
    return False
