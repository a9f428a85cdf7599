"""Recognise mount points. As a program: fail if the file system for a data directory is not mounted."""

import glob
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress

FSTAB, ENABLED_UNITS = "/etc/fstab", "/etc/systemd/system/*/*.mount"


def is_mount_point(path: str) -> bool:
    """Return whether a path is a mount point.

    `os.path.ismount` alone is not enough, because it misses bind mounts within one file system.
    """
    if os.path.ismount(path):
        return True
    return not os.path.islink(path) and subprocess.run(["mountpoint", "-q", path], check=False).returncode == 0


def declared_mounts() -> Iterator[tuple[str, str]]:
    """Yield each mount point in fstab(5) or in an enabled mount unit, with the file that declares it."""
    for row in map(str.split, read_text(FSTAB).splitlines()):
        if len(row) > 1 and not row[0].startswith("#") and row[1].startswith("/"):
            yield re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), row[1]), FSTAB
    for unit in glob.glob(ENABLED_UNITS):
        yield from ((path.strip(), unit) for path in re.findall(r"(?m)^Where *= *(/.*)", read_text(unit)))


def read_text(path: str) -> str:
    """Return the text of a file, or "" if it does not exist."""
    with suppress(FileNotFoundError), open(path, encoding="utf-8", errors="surrogateescape") as file:
        return file.read()
    return ""


def describe_missing_mount(folder: str) -> str:
    """Return a message if a file system that is declared for a directory is not mounted, or else ""."""
    real_folder = os.path.realpath(folder)
    for declared, source in declared_mounts():
        path = os.path.realpath(declared)
        if f"{real_folder}/".startswith(f"{path}/") and not is_mount_point(path):
            return (
                f"{declared} is in {source} but is not mounted, so {folder} would be on the wrong disk. "
                f"Next: mount the file system, or remove it from {source}"
            )
    return ""


def main() -> None:
    """Exit with a message if the file system for the directory in the first argument is not mounted."""
    sys.exit(describe_missing_mount(sys.argv[1]) or None)
