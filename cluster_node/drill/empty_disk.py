"""The faults "lost disk" and "corrupted disk": a server starts without its data.

A new file system in memory is mounted over the data directory, so the data stays unchanged. When the fault
ends, the server starts with that data again, which is outdated by then.
"""

import os
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import files, units

SOURCE = "cluster-drill"  # the name of the file system in the list of mounts
SPARE_KB = 512 << 10  # space for new writes, and for the temporary files of a copy
SMALL = 64 << 10  # bytes
MEMORY, MOUNTS = "/proc/meminfo", "/proc/self/mountinfo"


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
    units.halt(with_readers(request))
    hide(path, needed)
    units.start(request)


def corrupt(request: Mapping[str, Any]) -> None:
    """Like `begin`, but the server finds its own file names. Only small files, such as its state, are intact."""
    path = request["path"]
    units.halt(with_readers(request))
    real = os.open(path, os.O_RDONLY | os.O_DIRECTORY)  # still leads to the real files after the mount
    try:
        hide(path, SPARE_KB)
        corrupted_copy(f"/proc/self/fd/{real}", path)
    finally:
        os.close(real)
    units.start(request)


def hide(path: str, size: int) -> None:
    """Mount an empty file system of `size` kilobytes over a directory."""
    owner = os.stat(path)
    options = f"size={size}k,uid={owner.st_uid},gid={owner.st_gid},mode={owner.st_mode & 0o777:o}"
    run("mount", "--types", "tmpfs", "--options", options, SOURCE, path)


def corrupted_copy(source: str, target: str) -> None:
    """Copy the top level of a directory. Large files get random bytes and then a hole, so they need no memory."""
    for entry in os.scandir(source):
        copy = os.path.join(target, entry.name)
        if entry.is_dir(follow_symlinks=False):
            os.mkdir(copy)
        elif entry.is_file(follow_symlinks=False):
            size = entry.stat().st_size
            with open(entry.path, "rb") as real, open(copy, "xb") as file:
                file.write(real.read() if size <= SMALL else os.urandom(SMALL))
                file.truncate(size)
        else:
            continue  # a link would lead the server to real files
        files.copy_owner_and_mode(entry.path, copy)


def end(request: Mapping[str, Any]) -> None:
    """Start the server with its own data. Raises RefusedError if the empty file system cannot be unmounted."""
    if is_hidden(request["path"]):
        units.halt(request)
        run("umount", "--lazy", request["path"])
    units.start(with_readers(request))


def with_readers(request: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a request for the server and for the units that read its files."""
    return {"units": [*request["units"], *request["readers"]]}


def size_kb(path: str) -> int:
    """Return the size of the files in a directory. Files that disappear meanwhile are not counted."""
    return int(output("du", "--summarize", "--apparent-size", "-k", f"{path}/").split()[0])


def free_memory_kb() -> int:
    """Return the memory that is available without swapping (proc_meminfo(5))."""
    with open(MEMORY, encoding="ascii") as file:
        return next(int(line.split()[1]) for line in file if line.startswith("MemAvailable:"))


def is_hidden(path: str) -> bool:
    """Return whether the empty file system is mounted over a directory, which may itself be a mount point."""
    with open(MOUNTS, encoding="utf-8") as file:
        mounts = [(line.split()[4], line.partition(" - ")[2].split()[1]) for line in file]
    return (os.path.realpath(path), SOURCE) in mounts
