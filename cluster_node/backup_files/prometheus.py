"""Detect whether a Prometheus database was compacted while its files were copied.

If a compaction moves data while the files are being copied, that data can be missing from the copy.

Without a compaction, copying a running database is safe, for two reasons. First, Prometheus never changes a
finished block of data. Second, the write-ahead log and the head chunks (the data of the last few hours) are
append-only. If their ends are cut off in the copy, Prometheus repairs them when it starts. See "Storage" in the
Prometheus documentation, and tsdb/docs/format in its source code.
"""

import glob
import os
from collections.abc import Iterable, Iterator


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
