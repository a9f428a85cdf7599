"""The lock of a cluster on this machine: one run at a time. The kernel releases the lock of a dead process."""

import getpass
import json
import os
import platform
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path

from filelock import FileLock, Timeout

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.runs.interruption import ends_cleanly
from cluster_cli.runs.leftovers import kill_leftovers


@contextmanager
def held(path: Path, verb: str) -> Iterator[None]:
    """Hold the cluster's lock. If it is taken, raise ClusterError (exit 75) with its owner and age.

    The lock is flock(2): it ends with the process that holds it, so there are no stale locks. Processes that a
    killed run left on this machine are stopped first.
    """
    note = path.with_suffix(".owner.json")
    lock = FileLock(path)
    try:
        lock.acquire(timeout=0)
    except Timeout:
        raise taken(note) from None
    try:
        note.write_text(json.dumps(owner(verb)))
        kill_leftovers(path.parent)
        with ends_cleanly():
            yield
    finally:
        note.unlink(missing_ok=True)
        lock.release()


def owner(verb: str) -> dict[str, object]:
    """Return the facts about this process, for the lock and for a run."""
    return {
        "who": getpass.getuser(),
        "host": platform.node(),
        "pid": os.getpid(),
        "verb": verb,
        "since": datetime.now(UTC).isoformat(timespec="seconds"),
    }


def taken(note: Path) -> ClusterError:
    """Return the error for a lock that another process holds."""
    try:
        by = json.loads(note.read_text())
        age = (datetime.now(UTC) - datetime.fromisoformat(by["since"])).total_seconds()
        where = f"{by['who']}@{by['host']}, process {by['pid']}, `cluster {by['verb']}` for {age:.0f} s"
        hint = f"wait for it, or end it with: kill -INT {by['pid']}"
    except (OSError, ValueError, KeyError):
        where, hint = "another process", "try again in a moment"
    return ClusterError(
        "another run is working on this cluster",
        where=where,
        why="two runs would undo each other's work",
        hint=hint,
        code=Exit.LOCKED,
    )
