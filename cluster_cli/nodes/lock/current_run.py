"""Find the run that is active on a cluster."""

import json
import platform
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from cluster_node.sent.lock import LOCK_FILE

# Prints the uptime and the lock file. The uptime is on the same clock as the times in the file (CLOCK_BOOTTIME).
LOCK_QUERY = f"cut -d' ' -f1 /proc/uptime; cat {LOCK_FILE} 2>/dev/null || true"
Row = dict[str, Any]


def active_run(outputs: Iterable[str]) -> Row | None:
    """Return the run that holds a node's lock, or None if there is no such run.

    `outputs` holds each node's output of LOCK_QUERY. The result has the `verb`, `who`, `host` and `pid` of the
    lock's owner, and the `seconds` since the lock was taken.
    """
    for output in outputs:
        with suppress(ValueError, KeyError, TypeError):
            uptime, _, text = output.partition("\n")
            lease = json.loads(text)
            if lease["until"] > float(uptime):
                return run_entry(lease["owner"], float(uptime) - lease["since"])
    return None


def active_local_run(lock: Path) -> Row | None:
    """Return the run that holds the cluster's local lock file.

    This finds only a run that this account started on this machine. If there is none, the result is None.
    """
    with suppress(OSError, ValueError, KeyError, TypeError):
        owner = json.loads(lock.with_suffix(".owner.json").read_text())
        if owner["host"] == platform.node() and Path("/proc", str(owner["pid"])).exists():
            return run_entry(owner, (datetime.now(UTC) - datetime.fromisoformat(owner["since"])).total_seconds())
    return None


def run_entry(owner: Mapping[str, Any], seconds: float) -> Row:
    """Return a run in the format of the status document."""
    return {**{key: owner[key] for key in ("verb", "who", "host", "pid")}, "seconds": round(seconds)}


def describe_run(run: Row) -> str:
    """Return the active run as a line of text."""
    start_time = datetime.now().astimezone() - timedelta(seconds=run["seconds"])
    owner = f"{run['who']}@{run['host']}, process {run['pid']}"
    return f"`cluster {run['verb']}` has been running since {start_time:%H:%M:%S} ({owner})"
