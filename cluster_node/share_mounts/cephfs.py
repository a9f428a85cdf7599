"""What only the shares in Ceph have: clients that Ceph has evicted, and snapshots."""

import contextlib
import glob
import json
import os
import socket
import struct

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.share_mounts.mount_points import UNITS, mount_sources

SOCKETS = "/run/ceph"
SNAPSHOT_MOUNTS = "/run/cluster-share-snapshots"
PREFIX = "cluster-backup-"  # the node's name follows, because all nodes see a share's snapshots


def is_blocklisted(pid: int) -> bool:
    """Return whether a process is a ceph-fuse that Ceph has evicted.

    By itself, it would connect again at most once in 30 minutes, and not in the first 30 minutes after a boot.
    Its admin socket also answers while Ceph is down, when any access to the mount would hang.
    """
    for path in glob.glob(f"{SOCKETS}/ceph-client.*.{pid}.*.asok"):
        with contextlib.suppress(OSError, ValueError, struct.error), socket.socket(socket.AF_UNIX) as client:
            client.settimeout(3)
            client.connect(path)
            client.sendall(b'{"prefix": "status", "format": "json"}\0')
            with client.makefile("rb") as reply:
                (size,) = struct.unpack(">I", reply.read(4))
                return bool(json.loads(reply.read(size)).get("blocklisted"))
    return False


def view(share: str) -> str:
    """Return the directory at which a backup reads a share's snapshot."""
    return f"{SNAPSHOT_MOUNTS}/{share}/view"


def mount_again(share: str, unit: str) -> str:
    """Mount a share a second time, with the settings of its unit. Return the path of this node's snapshot.

    A new session has the key's present rights, and has not cached a former snapshot of the same name.
    """
    live = f"{SNAPSHOT_MOUNTS}/{share}/live"
    if live not in mount_sources():
        with open(f"{UNITS}/{unit}", encoding="utf-8") as file:
            unit_settings = {key: value for key, _, value in (line.strip().partition("=") for line in file)}
        os.makedirs(SNAPSHOT_MOUNTS, 0o700, exist_ok=True)
        os.makedirs(live, exist_ok=True)
        kind = unit_settings["Type"]
        own_session = ",noshare" if kind == "ceph" else ""  # the kernel would use that of the first mount
        options = (f"--type={kind}", f"--options={unit_settings['Options']}{own_session}")
        # Unlike a child of this process, a unit's ceph-fuse outlives the caller.
        run("systemd-mount", "--quiet", "--collect", "--fsck=no", *options, unit_settings["What"], live)
    if live not in mount_sources():
        raise RefusedError(f"the share {share} could not be mounted for a snapshot; see: cluster status")
    return f"{live}/.snap/{PREFIX}{socket.gethostname()}"


def take_snapshot(share: str, unit: str) -> None:
    """Take a snapshot, and show it at `view`. One that a crash has left behind is deleted first."""
    snapshot = mount_again(share, unit)
    with contextlib.suppress(FileNotFoundError):
        os.rmdir(snapshot)
    os.mkdir(snapshot)
    os.makedirs(view(share), exist_ok=True)
    run("mount", "--bind", snapshot, view(share))


def release_snapshot(share: str) -> None:
    """Delete this node's snapshot of a share, and end the second mount."""
    live = f"{SNAPSHOT_MOUNTS}/{share}/live"
    with contextlib.suppress(OSError):  # an evicted client cannot, so the next snapshot replaces it
        os.rmdir(f"{live}/.snap/{PREFIX}{socket.gethostname()}")
    for path in (path for path in (view(share), live) if path in mount_sources()):
        run("umount", "--lazy", path)
