"""Detect whether a Prometheus database was compacted while its files were copied.

If a compaction moves data while the files are being copied, that data can be missing from the copy.

Without a compaction, copying a running database is safe, for two reasons. First, Prometheus never changes a
finished block of data. Second, the write-ahead log and the head chunks (the data of the last few hours) are
append-only. If their ends are cut off in the copy, Prometheus repairs them when it starts. See "Storage" in the
Prometheus documentation, and tsdb/docs/format in its source code.
"""

import contextlib
import glob
import os
from collections.abc import Iterable, Iterator

from cluster_node.base.errors import RefusedError


def find_databases(paths: Iterable[str]) -> Iterator[str]:
    """Yield each Prometheus database that is at one of these paths, or directly below one."""
    for path in paths:
        for folder in (path, *glob.glob(f"{glob.escape(path)}/*")):
            if os.path.isdir(f"{folder}/chunks_head") and os.path.isdir(f"{folder}/wal"):
                yield folder


def compaction_state(paths: Iterable[str]) -> set[str]:
    """Return the files that a compaction changes: blocks, checkpoints, and each log's oldest segment."""
    state: set[str] = set()
    for folder in map(glob.escape, find_databases(paths)):
        state.update(glob.glob(f"{folder}/*/meta.json"), glob.glob(f"{folder}/wal/checkpoint.*"))
        for log in ("chunks_head", "wal"):
            state.update(sorted(glob.glob(f"{folder}/{log}/[0-9]*"))[:1])
    return state


def refuse_if_database_in_use(paths: Iterable[str]) -> None:
    """Raise RefusedError if Prometheus uses a database in these paths.

    If that database were replaced, Prometheus would keep writing to the old files.
    """
    if databases := list(find_databases(paths)):
        open_paths = list(open_files())
        in_use = [folder for folder in databases if any(name.startswith(f"{folder}/") for name in open_paths)]
        if in_use:
            raise RefusedError(
                f"Prometheus uses {in_use[0]}: run `systemctl stop prometheus`, repeat this command, "
                "then start Prometheus"
            )


def open_files() -> Iterator[str]:
    """Yield the files that processes have open (proc(5))."""
    for link in glob.glob("/proc/[0-9]*/fd/*"):
        with contextlib.suppress(OSError):  # closed in the meantime
            yield os.readlink(link)
