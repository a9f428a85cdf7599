"""The fault "lost disk": a server starts without its data.

An empty file system in memory is mounted over the data directory, so the data stays unchanged. When the fault
ends, the server starts with that data again, which is outdated by then.
"""

import os
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import units

SOURCE = "cluster-drill"  # the name of the file system in the list of mounts
SPARE_KB = 512 << 10  # space for new writes, and for the temporary files of a copy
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
    owner = os.stat(path)
    options = f"size={needed}k,uid={owner.st_uid},gid={owner.st_gid},mode={owner.st_mode & 0o777:o}"
    units.halt(with_readers(request))
    run("mount", "--types", "tmpfs", "--options", options, SOURCE, path)
    units.start(request)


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
