"""Inject the faults "lost disk" and "corrupted disk", in which a server starts without its data.

A new tmpfs is mounted on top of the data directory, so the real data stays unchanged. When the fault ends, the
server starts with the real data again. That data lacks the writes that were made during the fault.
"""

import os
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import files, units

MOUNT_SOURCE = "cluster-drill"  # the name of the file system in the list of mounts
SPARE_KB = 512 << 10  # space for new writes, and for temporary files while data is copied from another node
SMALL_FILE_BYTES = 64 << 10  # files up to this size stay intact on a corrupted disk
MEMINFO, MOUNTINFO = "/proc/meminfo", "/proc/self/mountinfo"


def begin(request: Mapping[str, Any]) -> None:
    """Kill the server in request["units"], hide the directory request["path"], and start the server again.

    The units in request["readers"] read the server's files. They are stopped until the fault ends.

    Raises RefusedError, and changes nothing, if a copy of the data would need more than half of the free memory.
    """
    path = request["path"]
    needed, free = size_kb(path) + SPARE_KB, free_memory_kb()
    if needed > free // 2:
        raise RefusedError(
            f"a copy of {path} needs {needed >> 10} MB of memory, but only {free >> 11} MB may be used"
        )
    units.kill_and_wait(with_readers(request))
    hide(path, needed)
    units.start(request)


def corrupt(request: Mapping[str, Any]) -> None:
    """Like `begin`, but the server gets corrupted copies of its files.

    Only small files, such as the server's state files, stay intact.
    """
    path = request["path"]
    units.kill_and_wait(with_readers(request))
    real_fd = os.open(path, os.O_RDONLY | os.O_DIRECTORY)  # gives access to the real files after the mount
    try:
        hide(path, SPARE_KB)
        make_corrupted_copy(f"/proc/self/fd/{real_fd}", path)
    finally:
        os.close(real_fd)
    units.start(request)


def hide(path: str, size: int) -> None:
    """Mount an empty file system of `size` kilobytes on top of a directory."""
    status = os.stat(path)
    options = f"size={size}k,uid={status.st_uid},gid={status.st_gid},mode={status.st_mode & 0o777:o}"
    run("mount", "--types", "tmpfs", "--options", options, MOUNT_SOURCE, path)


def make_corrupted_copy(source: str, target: str) -> None:
    """Copy the top level of a directory.

    To save memory, each large file is replaced by a sparse file that starts with random bytes.
    """
    for entry in os.scandir(source):
        copy = os.path.join(target, entry.name)
        if entry.is_dir(follow_symlinks=False):
            os.mkdir(copy)
        elif entry.is_file(follow_symlinks=False):
            size = entry.stat().st_size
            with open(entry.path, "rb") as original, open(copy, "xb") as file:
                file.write(original.read() if size <= SMALL_FILE_BYTES else os.urandom(SMALL_FILE_BYTES))
                file.truncate(size)
        else:
            continue  # skip links, because they would give the server access to the real files
        files.copy_owner_and_mode(entry.path, copy)


def end(request: Mapping[str, Any]) -> None:
    """Start the server with its real data. Raises RefusedError if the empty file system cannot be unmounted."""
    if is_hidden(request["path"]):
        units.kill_and_wait(request)
        run("umount", "--lazy", request["path"])
    units.start(with_readers(request))


def with_readers(request: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a request for the server and for the units that read its files."""
    return {"units": [*request["units"], *request["readers"]]}


def size_kb(path: str) -> int:
    """Return the size of the files in a directory. Files that disappear meanwhile are not counted."""
    return int(command_output("du", "--summarize", "--apparent-size", "-k", f"{path}/").split()[0])


def free_memory_kb() -> int:
    """Return the memory that is available without swapping (proc_meminfo(5))."""
    with open(MEMINFO, encoding="ascii") as file:
        return next(int(line.split()[1]) for line in file if line.startswith("MemAvailable:"))


def is_hidden(path: str) -> bool:
    """Return whether the empty file system hides a directory. The directory may be a mount point itself."""
    with open(MOUNTINFO, encoding="utf-8", errors="surrogateescape") as file:
        mounts = [(line.split()[4], line.partition(" - ")[2].split()[1]) for line in file]
    return (os.path.realpath(path), MOUNT_SOURCE) in mounts
