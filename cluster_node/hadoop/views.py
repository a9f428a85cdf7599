"""Take and release the HDFS snapshots from which a backup reads.

HDFS allows no snapshots of a directory above or below another one with snapshots. So the root gets one only if
users have no such directories. Otherwise, those directories get one, and the other files are read as they are.
"""

import os
import re
import time
from contextlib import suppress

from cluster_node.hadoop.webhdfs import Client, HdfsError

# The last part says that snapshots were allowed only for the backup.
NAME = re.compile(r"cluster-backup\.(?P<node>.+)\.(?P<process>\d+)\.(?P<time>\d+)(?P<own>\.temporary)?")
ABANDONED_SECONDS = 7 * 86400


def snapshot_names(hdfs: Client) -> dict[str, list[str]]:
    """Return the snapshots of each directory that allows them. The root is ""."""
    rows = hdfs.call("GET", "GETSNAPSHOTTABLEDIRECTORYLIST", "")["SnapshottableDirectoryList"] or ()
    paths = (f"{row['parentFullPath'].rstrip('/')}/{row['dirStatus']['pathSuffix']}".rstrip("/") for row in rows)
    return {path: [row["pathSuffix"] for row in hdfs.children(f"{path}/.snapshot")] for path in paths}


def is_abandoned(name: str, node: str) -> bool:
    """Return whether a snapshot is left over from a backup that was killed."""
    if not (found := NAME.fullmatch(name)):
        return False
    has_ended = found["node"] == node and not os.path.exists(f"/proc/{found['process']}")
    return has_ended or int(found["time"]) < time.time() - ABANDONED_SECONDS


def take(hdfs: Client, views: dict[str, str]) -> None:
    """Take the snapshots, and add the name of each to `views`, by its directory."""
    node, present = hdfs.settings["node"], snapshot_names(hdfs)
    is_own = not present or any((it := NAME.fullmatch(name)) and it["own"] for name in present.get("", ()))
    name = f"cluster-backup.{node}.{os.getpid()}.{int(time.time())}{'.temporary' if is_own else ''}"
    for path in present or ("",):
        views[path] = name
        if is_own:
            hdfs.call("PUT", "ALLOWSNAPSHOT", path)
        hdfs.call("PUT", "CREATESNAPSHOT", path, snapshotname=name)
        for old in present.get(path, ()):
            if is_abandoned(old, node):
                release(hdfs, {path: old})


def release(hdfs: Client, views: dict[str, str]) -> None:
    """Delete the snapshots in `views`, and empty it. What cannot be deleted now is left to the next backup."""
    while views:
        path, name = views.popitem()
        with suppress(HdfsError):
            hdfs.call("DELETE", "DELETESNAPSHOT", path, snapshotname=name)
        if name.endswith(".temporary"):
            with suppress(HdfsError):  # another backup still has a snapshot
                hdfs.call("PUT", "DISALLOWSNAPSHOT", path)
