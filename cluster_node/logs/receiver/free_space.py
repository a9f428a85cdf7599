"""Check the free space on the disks that store logs."""

import os
from collections.abc import Iterable

MAX_RESERVED_DIVISOR = 10  # at most a tenth of a disk is reserved
MIN_FREE_INODES = 64


def first_shortage(folders: Iterable[str], reserved_bytes: int) -> str:
    """Return why no more logs can be stored, or "" if each directory has `reserved_bytes` free."""
    return next(filter(None, (describe_shortage(folder, reserved_bytes) for folder in folders)), "")


def describe_shortage(folder: str, reserved_bytes: int) -> str:
    """Return a message if the disk of a directory is short of space or inodes, otherwise ""."""
    disk = os.statvfs(folder)
    free, size = disk.f_bavail * disk.f_frsize, disk.f_blocks * disk.f_frsize
    needed = min(reserved_bytes, size // MAX_RESERVED_DIVISOR)
    if free < needed:
        return f"{folder} has {free >> 20} MiB of free space, and {needed >> 20} MiB are reserved"
    if disk.f_files and disk.f_favail < MIN_FREE_INODES:
        return f"{folder} has {disk.f_favail} free inodes"
    return ""
