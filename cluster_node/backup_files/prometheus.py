"""Detect whether a Prometheus database was compacted while its files were copied.

Data that a compaction moves during the copy can be missing from the copy. Apart from that, copying a running
database is safe. Blocks never change. The write-ahead log and the chunks of the last hours only grow, and
Prometheus repairs their truncated ends when it starts (Prometheus documentation, "Storage", and tsdb/docs/format
in its source).
"""

import glob
import os
from collections.abc import Iterable, Iterator


def databases(paths: Iterable[str]) -> Iterator[str]:
    """Yield each Prometheus database that is at one of these paths, or directly below one."""
    for path in paths:
        for folder in (path, *glob.glob(f"{glob.escape(path)}/*")):
            if os.path.isdir(f"{folder}/chunks_head") and os.path.isdir(f"{folder}/wal"):
                yield folder


def compaction_state(paths: Iterable[str]) -> set[str]:
    """Return the files that a compaction changes: blocks, checkpoints, and the oldest parts of the logs."""
    state: set[str] = set()
    for folder in map(glob.escape, databases(paths)):
        state.update(glob.glob(f"{folder}/*/meta.json"), glob.glob(f"{folder}/wal/checkpoint.*"))
        for log in ("chunks_head", "wal"):
            state.update(sorted(glob.glob(f"{folder}/{log}/[0-9]*"))[:1])
    return state
