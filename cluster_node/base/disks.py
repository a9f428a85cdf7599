"""Tell what is on a disk, and whether it is in use. As a program: print that for the disks in the arguments.

The inspection sends this file to all nodes, so it imports no other, and also runs on Python 3.9.
"""

import errno
import json
import os
import re
import stat
import subprocess
import sys
from typing import Any

LAB_FILES = "/var/lib/cluster-disks"  # the disks of a lab node that is a container
CEPH = "ceph_bluestore"


def describe_disk(path: str) -> dict[str, Any]:
    """Return a disk's `size` in bytes, its `signatures` as [type, UUID], and the `obstacle` to writing to it."""
    is_lab_file = os.path.dirname(os.path.realpath(path)) == LAB_FILES
    if not os.path.exists(path) or not (is_lab_file or stat.S_ISBLK(os.stat(path).st_mode)):
        obstacle = "is not a block device" if os.path.exists(path) else "does not exist"
        return {"device": path, "size": 0, "signatures": [], "obstacle": obstacle}
    listing = subprocess.run(["wipefs", "--no-act", "--json", path], capture_output=True, text=True, check=False)
    if listing.returncode:
        return {
            "device": path,
            "size": 0,
            "signatures": [],
            "obstacle": f"cannot be read ({listing.stderr.strip()})",
        }
    found = json.loads(listing.stdout or "{}").get("signatures", [])
    signatures = dict.fromkeys(
        (row["type"], ceph_cluster(path) if row["type"] == CEPH else row["uuid"] or "") for row in found
    )
    with open(path, "rb") as disk:
        size = disk.seek(0, os.SEEK_END)
    return {
        "device": os.path.realpath(path),
        "size": size,
        "signatures": [list(pair) for pair in signatures],
        "obstacle": "is in use" if is_in_use(path) else "",
    }


def ceph_cluster(path: str) -> str:
    """Return the UUID of the cluster to which an OSD belongs. wipefs(8) does not show it."""
    with open(path, "rb") as disk:
        found = re.search(rb"ceph_fsid.{4}([0-9a-f-]{36})", disk.read(4096), re.DOTALL)
    return found[1].decode() if found else ""


def is_in_use(path: str) -> bool:
    """Return whether a disk or a part of it is mounted, or belongs to another device. See O_EXCL in open(2)."""
    try:
        os.close(os.open(path, os.O_RDONLY | os.O_EXCL))
    except OSError as error:
        if error.errno != errno.EBUSY:
            raise
        return True
    return False


def main() -> None:
    """Print the description of each disk, by its path."""
    print(json.dumps({path: describe_disk(path) for path in sys.argv[1:]}))


if __name__ == "__main__":
    main()
