"""Run a restore test ("proof") of a cache's snapshot on a backup node."""

import time
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.redis.samples import key_counts, sample_values, select_databases
from cluster_node.redis.temporary_server import TemporaryServer

METADATA_FILE = "about.json"  # stored next to the snapshot; has the engine, the memory use and the samples


def verify_snapshot(folder: str) -> dict[str, int]:
    """Start a server on a snapshot, and compare the sampled values. Raises RefusedError if a value differs.

    Error messages never include key names, because keys can be secret, for example session ids.
    """
    metadata = read_json(f"{folder}/{METADATA_FILE}")
    check_free_memory(metadata["memory"])
    compared = mismatches = 0
    with TemporaryServer(metadata["engine"], folder) as server:
        entries = sum(key_counts(server).values())
        for number in select_databases(server, metadata["values"]):
            expected = metadata["values"][number]
            restored = sample_values(server, expected)
            compared += len(restored)
            mismatches += sum(1 for key in expected if is_mismatch(expected[key], restored.get(key), time.time()))
    if mismatches:
        raise RefusedError(f"{mismatches} sampled values are missing from the snapshot or differ")
    return {"entries": entries, "compared": compared}


def is_mismatch(expected: tuple[str, float], restored: tuple[str, float] | None, now: float) -> bool:
    """Return whether a restored value differs, or is missing although it has not expired."""
    digest, expires = expected
    return restored[0] != digest if restored else not 0 < expires <= now


def check_free_memory(needed: int) -> None:
    """Raise RefusedError if this node has less than `needed` bytes of available memory."""
    meminfo = dict(line.split(":", 1) for line in Path("/proc/meminfo").read_text(encoding="utf-8").splitlines())
    free = int(meminfo["MemAvailable"].split()[0]) * 1024
    if free < needed:
        raise RefusedError(
            f"the restore test needs {needed >> 20} MiB of memory, but only {free >> 20} MiB are free"
        )
