"""Lock a cluster on the control machine, so that only one run works on it at a time."""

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
from cluster_cli.runs.interruption import interrupt_on_signals
from cluster_cli.runs.leftovers import kill_leftovers


@contextmanager
def held(path: Path, verb: str, *, runs_here: bool = True) -> Iterator[None]:
    """Hold the cluster's lock. If it is taken, raise ClusterError (exit 75) with the lock's owner and age.

    The lock uses flock(2). The kernel releases the lock when the holder exits, so there are no stale locks. If an
    earlier run was killed, its remaining processes on this machine are stopped before the block starts. That is
    left out for a run on a runner: if the runner is a container here, its job would look like such a process.
    """
    owner_file = path.with_suffix(".owner.json")
    lock = FileLock(path)
    try:
        lock.acquire(timeout=0)
    except Timeout:
        raise lock_held_error(owner_file) from None
    try:
        owner_file.write_text(json.dumps(owner_info(verb)))
        if runs_here:
            kill_leftovers(path.parent)
        with interrupt_on_signals():
            yield
    finally:
        owner_file.unlink(missing_ok=True)
        lock.release()


def owner_info(verb: str) -> dict[str, object]:
    """Return a description of this process, which is stored with the lock and with the run."""
    return {
        "who": getpass.getuser(),
        "host": platform.node(),
        "pid": os.getpid(),
        "verb": verb,
        "since": datetime.now(UTC).isoformat(timespec="seconds"),
    }


def lock_held_error(owner_file: Path) -> ClusterError:
    """Return the error for a lock that another process holds."""
    try:
        holder = json.loads(owner_file.read_text())
        age = (datetime.now(UTC) - datetime.fromisoformat(holder["since"])).total_seconds()
        where = (
            f"{holder['who']}@{holder['host']}, process {holder['pid']}, "
            f"`cluster {holder['verb']}` for {age:.0f} s"
        )
        hint = f"wait for that run, or stop it with: kill -INT {holder['pid']}"
    except (OSError, ValueError, KeyError):
        where, hint = "another process", "try again in a moment"
    return ClusterError(
        "another run is working on this cluster",
        where=where,
        why="two runs would undo each other's work",
        hint=hint,
        code=Exit.LOCKED,
    )
