"""Print what this node has of Ceph. The inspection sends this file to all nodes, so it imports no other."""

import glob
import json
import os
import re
import subprocess
import sys
from typing import Any

FOLDER, CONFIGURATION = "/var/lib/cluster-ceph", "/etc/ceph/ceph.conf"
MANAGER_LIBRARY, BCRYPT = "/usr/share/ceph/mgr/mgr_util.py", "/usr/lib/python3/dist-packages/bcrypt/_bcrypt*.so"
LABEL = re.compile(rb"bluestore block device\n([0-9a-f-]{36})\n.*ceph_fsid.{4}([0-9a-f-]{36})", re.DOTALL)


def read(path: str, size: int = -1) -> bytes:
    """Return the beginning of a file or disk; empty if it cannot be read."""
    try:
        with open(path, "rb") as file:
            return file.read(size)
    except OSError:
        return b""


def label(disk: str) -> tuple[str, str]:
    """Return the UUIDs of the OSD on a disk and of its cluster; both are empty if the disk has no OSD."""
    found = LABEL.match(read(disk, 4096))
    return (found[1].decode(), found[2].decode()) if found else ("", "")


def size_of(disk: str) -> int:
    """Return the size of a disk in bytes; 0 if it cannot be read."""
    try:
        with open(disk, "rb") as file:
            return file.seek(0, os.SEEK_END)
    except OSError:
        return 0


def is_active(unit: str) -> bool:
    """Return whether a unit runs."""
    return subprocess.run(["systemctl", "is-active", unit], capture_output=True, check=False).returncode == 0


def breaks_manager() -> bool:
    """Return whether all modules of the manager import a bcrypt that refuses Python's subinterpreters."""
    imports = re.search(rb"^import bcrypt", read(MANAGER_LIBRARY), re.MULTILINE)
    return bool(imports) and any(b"subinterpreters" in read(path) for path in glob.glob(BCRYPT))


def describe(disks: list[str]) -> dict[str, Any]:
    """Return the state of the node. `disks` are those that it is to use."""
    configuration, has_folder = read(CONFIGURATION), os.path.isdir(FOLDER)
    return {
        "is_foreign": bool(configuration) and not configuration.startswith(b"# Written by cluster"),
        "fsid": read(f"{FOLDER}/fsid").decode(),
        "disk_fsids": [label(disk)[1] for disk in disks],
        "disks": [{"path": disk, "bytes": size_of(disk), "osd_uuid": label(disk)[0]} for disk in disks],
        "monitor_address": read(f"{FOLDER}/mon/address").decode(),
        "runs_monitor": has_folder and is_active("cluster-ceph-mon"),
        "runs_osds": any(
            is_active(f"cluster-ceph-osd@{name.split('/')[-2]}") for name in glob.glob(f"{FOLDER}/osd/*/whoami")
        ),
        "images": [os.path.basename(path) for path in glob.glob("/dev/rbd/rbd/*") if "-part" not in path],
        "breaks_manager": bool(sys.argv[1:2] == ["manager"] and breaks_manager()),
    }


def main() -> None:
    """Print the state. The arguments are `manager` or `other`, and then the node's disks."""
    print(json.dumps(describe(sys.argv[2:])))
