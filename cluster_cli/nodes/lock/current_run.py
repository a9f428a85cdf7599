"""Find the run that is active on a cluster."""

import json
import platform
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from cluster_cli.nodes.lock.program import LOCK_FILE

QUESTION = f"cut -d' ' -f1 /proc/uptime; cat {LOCK_FILE} 2>/dev/null || true"  # the uptime is CLOCK_BOOTTIME
Row = dict[str, Any]


def at_work(answers: Iterable[str]) -> Row | None:
    """Return the run that holds a node's lock, from the nodes' answers to QUESTION; None if there is none.

    The result has the `verb`, `who`, `host` and `pid` of the lock's owner, and the `seconds` since it was taken.
    """
    for answer in answers:
        with suppress(ValueError, KeyError, TypeError):
            uptime, _, text = answer.partition("\n")
            found = json.loads(text)
            if found["until"] > float(uptime):
                return row(found["owner"], float(uptime) - found["since"])
    return None


def at_work_here(lock: Path) -> Row | None:
    """Return the local run (this account and machine) that holds the cluster's lock file; None if none does."""
    with suppress(OSError, ValueError, KeyError, TypeError):
        owner = json.loads(lock.with_suffix(".owner.json").read_text())
        if owner["host"] == platform.node() and Path("/proc", str(owner["pid"])).exists():
            return row(owner, (datetime.now(UTC) - datetime.fromisoformat(owner["since"])).total_seconds())
    return None


def row(owner: Mapping[str, Any], seconds: float) -> Row:
    """Return a run as in the status document."""
    return {**{key: owner[key] for key in ("verb", "who", "host", "pid")}, "seconds": round(seconds)}


def sentence(found: Row) -> str:
    """Return the active run as a line of text."""
    began = datetime.now().astimezone() - timedelta(seconds=found["seconds"])
    by = f"{found['who']}@{found['host']}, process {found['pid']}"
    return f"`cluster {found['verb']}` has been running since {began:%H:%M:%S} ({by})"
