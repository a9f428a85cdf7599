"""Tell what is on a disk, and whether it is in use. Usage: disks DISK... | disks --erase DISK

The inspection sends this file to all nodes, so it imports no other, and also runs on Python 3.9.
"""

import errno
import json
import os
import re
import stat
import subprocess
import sys
from collections.abc import Iterator
from glob import glob
from typing import Any, BinaryIO

LAB_FILES = "/var/lib/cluster-disks"  # the disks of a lab node that is a container
CEPH, DRBD, SBD = "ceph_bluestore", "drbd", "sbd"
SBD_MAGIC = b"SBD_SBD_"
DRBD_BLOCK, DRBD_UUID, DRBD_MAGIC = 4096, 40, 60  # the size of DRBD's superblock, and offsets in it
DRBD_MAGICS = (b"\x83\x74\x02\x6b", b"\x83\x74\x02\x6c", b"\x83\x74\x02\x6d")  # 8.4, 8.4 in use, and 9
DRBD_SIZES = "/var/lib/drbd/*.lkbd"  # the last known size of each disk of DRBD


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
        signatures.update(dict.fromkeys((kind, uuid) for kind, uuid, _ in further_signatures(disk)))
    return {
        "device": os.path.realpath(path),
        "size": size,
        "signatures": [list(pair) for pair in signatures],
        "obstacle": "is in use" if is_in_use(path) else "",
    }


def further_signatures(disk: BinaryIO) -> Iterator[tuple[str, str, int]]:
    """Yield the type, the UUID and the offset of the signatures that wipefs(8) can miss.

    It does not know sbd. It finds DRBD only in the last 4 KiB, but drbdmeta first rounds the size down to 4 KiB,
    and on a disk that has grown, it moves the metadata only at the resource's next start.
    """
    if os.pread(disk.fileno(), len(SBD_MAGIC), 0) == SBD_MAGIC:
        yield SBD, "", 0
    for size in {disk.seek(0, os.SEEK_END), *former_drbd_sizes(disk.name)}:
        start = max(0, size // DRBD_BLOCK - 1) * DRBD_BLOCK
        block = os.pread(disk.fileno(), DRBD_BLOCK, start)
        if block[DRBD_MAGIC:].startswith(DRBD_MAGICS):
            yield DRBD, f"{int.from_bytes(block[DRBD_UUID : DRBD_UUID + 8], 'big'):x}", start + DRBD_MAGIC


def former_drbd_sizes(path: str) -> Iterator[int]:
    """Yield the sizes in bytes that drbdmeta has recorded for a disk."""
    for name in glob(DRBD_SIZES):
        with open(name, encoding="utf-8", errors="replace") as file:
            found = re.match(r"(\d+)\s+(\S+)", file.readline())
        if found and os.path.realpath(found[2]) == os.path.realpath(path):
            yield int(found[1])


def may_be_ours(kind: str, uuid: str) -> bool:
    """Return whether `cluster` may have written a signature, perhaps under another name.

    It derives the UUID of a file system from names (version 5 in RFC 9562). That of mkfs is random (version 4).
    """
    return kind in (DRBD, SBD) or bool(re.fullmatch(r"\w{8}-\w{4}-5\w{3}-\w{4}-\w{12}", uuid))


def erase(path: str) -> None:
    """Remove all signatures from a disk. Exits if that fails. wipefs refuses a disk that is in use."""
    if code := subprocess.run(["wipefs", "--all", path], check=False).returncode:
        sys.exit(code)
    with open(path, "r+b") as disk:
        for _, _, offset in list(further_signatures(disk)):
            os.pwrite(disk.fileno(), bytes(len(DRBD_MAGICS[0])), offset)
        os.fsync(disk.fileno())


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
    """Print the description of each disk, by its path; or erase one."""
    if sys.argv[1:2] == ["--erase"]:
        erase(sys.argv[2])
    else:
        print(json.dumps({path: describe_disk(path) for path in sys.argv[1:]}))


if __name__ == "__main__":
    main()
