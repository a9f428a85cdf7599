"""Free space on the disks with stored logs."""

import os
from collections.abc import Iterable

MAX_RESERVED_PART = 10  # at most a tenth of a disk is reserved
MIN_FREE_INODES = 64


def shortages(folders: Iterable[str], reserved: int) -> str:
    """Return why no more logs can be stored, or "" if each directory has `reserved` bytes free."""
    return next(filter(None, (shortage(folder, reserved) for folder in folders)), "")


def shortage(folder: str, reserved: int) -> str:
    """Return a message if the disk of a directory is short of space; otherwise an empty text."""
    disk = os.statvfs(folder)
    free, size = disk.f_bavail * disk.f_frsize, disk.f_blocks * disk.f_frsize
    needed = min(reserved, size // MAX_RESERVED_PART)
    if free < needed:
        return f"{folder} has {free >> 20} MiB of free space, and {needed >> 20} MiB are reserved"
    if disk.f_files and disk.f_favail < MIN_FREE_INODES:
        return f"{folder} has {disk.f_favail} free inodes"
    return ""
