"""Run a restore test ("proof") of a cache's snapshot on a backup node."""

import time
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.redis.samples import databases, each_database, sample
from cluster_node.redis.temporary_server import TemporaryServer

ABOUT = "about.json"  # stored next to the snapshot; has the engine, the memory needed, and sampled values


def prove(folder: str) -> dict[str, int]:
    """Start a server on a snapshot, and compare the sampled values. Raises RefusedError if one differs.

    Error messages never include key names, because keys can be secret, for example session ids.
    """
    about = read_json(f"{folder}/{ABOUT}")
    refuse_without_memory(about["memory"])
    compared = wrong = 0
    with TemporaryServer(about["engine"], folder) as server:
        entries = sum(databases(server).values())
        for number in each_database(server, about["values"]):
            expected = about["values"][number]
            found = sample(server, expected)
            compared += len(found)
            wrong += sum(1 for key in expected if is_wrong(expected[key], found.get(key), time.time()))
    if wrong:
        raise RefusedError(f"{wrong} values are missing in the snapshot, or differ")
    return {"entries": entries, "compared": compared}


def is_wrong(expected: tuple[str, float], found: tuple[str, float] | None, now: float) -> bool:
    """Return whether a restored value differs, or is missing although it has not expired."""
    digest, expires = expected
    return found[0] != digest if found else not 0 < expires <= now


def refuse_without_memory(needed: int) -> None:
    """Raise RefusedError if this node has less than `needed` bytes of available memory."""
    rows = dict(line.split(":", 1) for line in Path("/proc/meminfo").read_text(encoding="utf-8").splitlines())
    free = int(rows["MemAvailable"].split()[0]) * 1024
    if free < needed:
        raise RefusedError(f"the test needs {needed >> 20} MiB of memory, and {free >> 20} MiB are free")
