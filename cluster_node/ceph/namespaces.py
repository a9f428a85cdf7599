"""Keep the contents of each share in a RADOS namespace of its own, so that a node's key opens only its shares.

See "CephFS Client Capabilities" and "File layouts" in Ceph's manual. A file keeps the namespace that it was
created in, so a share is isolated only when it has no file from before it got one.
"""

import json
import stat
from collections.abc import Collection
from typing import Any

from cluster_node.ceph.tools import Changes, ask

RECORD = "cluster/isolated-shares"  # a key in the monitors' store


def namespace(share: str) -> str:
    """Return the namespace of a share's contents."""
    return f"share-{share}"


def isolated_shares() -> list[str]:
    """Return the shares whose files are all in their namespace."""
    return list(json.loads(ask("config-key", "dump", RECORD).get(RECORD, "[]")))


def isolate(shares: Collection[str], changes: Changes) -> None:
    """Give these existing shares their namespaces, and record those that have no older file."""
    recorded = isolated_shares()
    if not (others := [name for name in shares if name not in recorded]):
        return
    import cephfs  # noqa: PLC0415 (only nodes of Ceph have it)

    with cephfs.LibCephFS(conffile="") as files:
        for name in others:
            top, wanted = f"/volumes/{name}".encode(), namespace(name).encode()
            try:
                has_namespace = files.getxattr(top, "ceph.dir.layout.pool_namespace") == wanted
            except cephfs.NoData:
                has_namespace = False
            changes.actions += (
                [] if has_namespace else [f"put the new files of the share {name} into its namespace"]
            )
            if not has_namespace and not changes.dry:
                files.setxattr(top, "ceph.dir.layout.pool_namespace", wanted, 0)
            try:
                is_done = not has_other_file(files, top, wanted)
            except cephfs.ObjectNotFound:  # a client has just moved or deleted something; the next run looks again
                is_done = False
            if is_done:
                recorded = sorted([*recorded, name])
                command = ("ceph", "config-key", "set", RECORD, json.dumps(recorded))
                changes.make(f"close the contents of the share {name} to the keys of other shares", *command)


def has_other_file(files: Any, top: bytes, wanted: bytes) -> bool:
    """Return whether a file below a directory has its content in another namespace."""
    folders = [top]
    while folders:
        with files.opendir(folder := folders.pop()) as listing:
            names = [entry.d_name for entry in iter(listing.readdir, None) if entry.d_name not in (b".", b"..")]
        for path in (folder + b"/" + name for name in names):
            mode = files.lstat(path).st_mode
            folders += [path] if stat.S_ISDIR(mode) else []
            if stat.S_ISREG(mode) and b"pool_namespace=" + wanted not in files.getxattr(path, "ceph.file.layout"):
                return True
    return False
