"""Print the NFS export IDs of the shares that the arguments name, as JSON.

Each file handle of an NFS client contains the ID of its export. If the ID of a share changed, the clients of that
share would lose their mounts, or would work in the share that has the ID now. So the ID is an option of the
share's volume, which GlusterFS copies to every node of the pool. export_ids.py chooses it.

Role nfs_ganesha sends this file to the node, so it must not import other modules of `cluster_node`.
"""

import json
import re
import sys
import zlib
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

ID_OPTION = "user.cluster-nfs-id"
REPORT_PREFIX = "user.cluster-nfs-former."  # followed by the address of a node; see export_ids.py
SERVER_CONFIG, VOLUMES_DIR = Path("/etc/cluster/ganesha.conf"), Path("/var/lib/glusterd/vols")
EXPORT = re.compile(r'Export_Id = (\d+);[^}]*?Volume = "([^"]+)";')
# Lower IDs are left to shares that were numbered by their position in the topology. An ID has 16 bits.
NEW_IDS = range(1000, 65535)


def main() -> None:
    """Print the IDs by share, and a note for each ID that changes on this node."""
    exported = configured_ids()
    ids = choose_exports(sys.argv[1:], {share: stored_options(share) for share in sys.argv[1:]}, exported)
    notes = [
        f"the NFS export ID of share {share} changes from {exported[share]} to {number}, which all its nodes use; "
        "clients that were connected to this node must mount the share again"
        for share, number in ids.items()
        if exported.get(share, number) != number
    ]
    print(json.dumps({"ids": ids, "notes": notes}))


def choose_exports(
    shares: Sequence[str], options: Mapping[str, Mapping[str, str]], exported: Mapping[str, int]
) -> dict[str, int]:
    """Return the ID of each share. Exit with a message if an ID is unknown, or if two shares have the same ID.

    Args:
        options: The options of each share's volume. They lack the ID until role glusterfs has run.
        exported: The IDs with which this node exports shares now.
    """
    ids: dict[str, int] = {}
    for share in shares:
        number = int(options[share].get(ID_OPTION, 0)) or exported.get(share)
        if not number and any(name.startswith(REPORT_PREFIX) for name in options[share]):
            sys.exit(
                f"the NFS export ID of share {share} is unknown, because its other nodes were not part of this "
                "run. Next: start them, and run `cluster up` for all nodes"
            )
        number = number or new_id(share, ids.values())
        if other := next((name for name in ids if ids[name] == number), None):
            sys.exit(describe_conflict(share, other, number))
        ids[share] = number
    return ids


def new_id(share: str, used: Collection[int]) -> int:
    """Return an unused ID. It is derived from the name, so a new pool does not reuse the IDs of a former pool."""
    start = zlib.crc32(share.encode())
    candidates = (NEW_IDS[(start + step) % len(NEW_IDS)] for step in range(len(NEW_IDS)))
    return next(number for number in candidates if number not in used)


def describe_conflict(share: str, other: str, number: int) -> str:
    """Return the error message for two shares that have the same ID, and would be on one node."""
    return (
        f"shares {share} and {other} both have the NFS export ID {number}, so NFS clients of one could end up in "
        f"the other. Next: keep them on separate nodes. Or unmount {share} on its NFS clients, run `gluster "
        f"volume set {share} {ID_OPTION} {new_id(share, [number])}` on one of its nodes, and run "
        "`cluster up --full`"
    )


def configured_ids() -> dict[str, int]:
    """Return the IDs in the configuration of this node's NFS server, by share."""
    return {share: int(number) for number, share in EXPORT.findall(read_text(SERVER_CONFIG))}


def stored_options(share: str) -> dict[str, str]:
    """Return the options of a volume from this node's files, which also works while GlusterFS is stopped."""
    return dict(line.partition("=")[::2] for line in read_text(VOLUMES_DIR / share / "info").splitlines())


def read_text(path: Path) -> str:
    """Return the text of a file, or "" if the file is missing."""
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except FileNotFoundError:
        return ""
