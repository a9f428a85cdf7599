"""Detect changes of files by their checksums and times."""

import hashlib
import os

from ansible_collections.cluster.core.plugins.module_utils import folders


def files_below(path):
    """Return all files below a directory in a stable order. For any other path, return only that path."""
    return folders.files_below(path) if os.path.isdir(path) else [path]


def checksum(paths):
    """Return one digest of the names and contents of all files. A missing file differs from an empty one."""
    digest = hashlib.sha256()
    for path in (name for root in paths for name in files_below(root)):
        digest.update(path.encode() + b"\0")
        if os.path.isfile(path):
            with open(path, "rb") as handle:
                digest.update(hashlib.sha256(handle.read()).digest())
    return digest.hexdigest()


def last_change_time(paths, with_folders=False):
    """Return the time of the last change of these files, in seconds since the epoch. Return 0 if there are none.

    The ctime is used, because a rename does not update the mtime. With `with_folders`, the times of directories
    count too, so that removed files are detected. Use that option only if no checksum is available, because
    temporary files also change the time of a directory.
    """
    names = [name for root in paths for name in files_below(root)] + (list(paths) if with_folders else [])
    return max((os.stat(name).st_ctime for name in names if os.path.exists(name)), default=0)
