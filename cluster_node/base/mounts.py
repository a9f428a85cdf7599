"""Recognise mount points."""

import os
import subprocess


def is_mount_point(path: str) -> bool:
    """Return whether a path is a mount point.

    `os.path.ismount` alone is not enough, because it misses bind mounts within one file system.
    """
    if os.path.ismount(path):
        return True
    return not os.path.islink(path) and subprocess.run(["mountpoint", "-q", path], check=False).returncode == 0
