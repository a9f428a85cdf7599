"""Detect changes of files by their checksums and times.

A run that replaces only the comments of a unit file does not count as a change (see unit_comments.py).
"""

import hashlib
import os
from collections.abc import Sequence

from ansible_collections.cluster.core.plugins.module_utils import folders, unit_comments


def files_below(path: str) -> list[str]:
    """Return all files below a directory in a stable order. For any other path, return only that path."""
    return folders.files_below(path) if os.path.isdir(path) else [path]


def checksum(paths: Sequence[str]) -> str:
    """Return one digest of the names and contents of all files. A missing file differs from an empty one."""
    digest = hashlib.sha256()
    for path in (name for root in paths for name in files_below(root)):
        digest.update(path.encode() + b"\0")
        if saved := unit_comments.saved_version(path):
            digest.update(bytes.fromhex(saved["digest"]))
        elif os.path.isfile(path):
            with open(path, "rb") as handle:
                digest.update(hashlib.sha256(handle.read()).digest())
    return digest.hexdigest()


def last_change_time(paths: Sequence[str], with_folders: bool = False) -> float:
    """Return the time of the last change of these files, in seconds since the epoch. Return 0 if there are none.

    The ctime is used, because a rename does not update the mtime. With `with_folders`, the times of directories
    count too, so that removed files are detected. Use that option only if no checksum is available, because
    temporary files also change the time of a directory.
    """
    names = [name for root in paths for name in files_below(root)] + (list(paths) if with_folders else [])
    return max((change_time(name) for name in names if os.path.exists(name)), default=0)


def change_time(path: str) -> float:
    """Return the time of the last change of a file or directory."""
    saved = unit_comments.saved_version(path)
    return saved["changed_at"] if saved else os.stat(path).st_ctime
