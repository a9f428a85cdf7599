"""Make a file system on an empty device. A `row` has `device`, `type`, `uuid`, and perhaps `directory`."""

import os
import stat
import tempfile
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.disks import describe_disk, may_be_ours
from cluster_node.base.errors import RefusedError

Row = dict[str, Any]
# Discarding the blocks of a large network device can take very long.
MKFS_OPTIONS = {"ext4": ("-q", "-E", "nodiscard", "-U", "{}"), "xfs": ("-q", "-K", "-m", "uuid={}")}


def is_empty(row: Row) -> bool:
    """Return whether a device is empty. Raises RefusedError unless it is that, or has its file system."""
    device, disk = row["device"], describe_disk(row["device"])
    if [row["type"], row["uuid"]] in disk["signatures"]:
        return False
    if disk["obstacle"]:
        raise RefusedError(f"{device} {disk['obstacle']}, and was not changed; see: lsblk")
    if disk["signatures"]:
        found = " and ".join(f"{kind} {uuid}".strip() for kind, uuid in disk["signatures"])
        is_ours = any(uuid == row["uuid"] or may_be_ours(kind, uuid) for kind, uuid in disk["signatures"])
        raise RefusedError(
            f"{device} has {found} on it, and was not changed. To mount a file system with its data, set its "
            "`type` and `uuid`. "
            + (
                "It may be this cluster's: if a name or a disk has changed in the topology, put that back"
                if is_ours
                else f"To destroy the data, run on this node: wipefs --all {device}"
            )
        )
    return True


def make_filesystem(row: Row) -> None:
    """Make a file system that looks like the empty directory which it will replace."""
    run(f"mkfs.{row['type']}", *(word.format(row["uuid"]) for word in MKFS_OPTIONS[row["type"]]), row["device"])
    root = tempfile.mkdtemp(dir="/run")
    try:
        run("mount", "-t", row["type"], row["device"], root)
        if os.path.isdir(f"{root}/lost+found"):  # MySQL and others initialise only an empty directory
            os.rmdir(f"{root}/lost+found")
        if os.path.isdir(row.get("directory") or ""):
            before = os.stat(row["directory"])
            os.chown(root, before.st_uid, before.st_gid)
            os.chmod(root, stat.S_IMODE(before.st_mode))
    finally:
        command_output("umount", root)
        os.rmdir(root)
