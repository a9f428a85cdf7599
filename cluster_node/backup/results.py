"""Store the results of the last runs, as a document for `cluster status` and as metrics for Prometheus."""

import json
import os
import time
from collections.abc import Iterator
from typing import Any

from cluster_node.backup.backup import BINLOGS, Backup
from cluster_node.backup.settings import DATA_DIR, hold_lock
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.metrics import Sample, write_samples

STATE_FILE, METRICS_FILE = f"{DATA_DIR}/state.json", f"{DATA_DIR}/metrics/cluster_backup.prom"
HELP = {
    "last_success_timestamp_seconds": "Start of the last successful run.",
    "failed": "Whether the last run failed.",
    "bytes": "Bytes read by the last backup (from a node) or the last restore test (from the repository).",
    "stored_bytes": "Bytes that the last backup added to the repository.",
    "duration_seconds": "Duration of the last successful run that had something to do.",
}
Document = dict[str, Any]


def read() -> Document:
    """Return the stored results.

    The format is {since, databases: {NAME: {KIND: {good, bad, since}}}}:
        since: When the recording began, in seconds since 1970. For a kind, it can be missing.
        NAME: A database, a file set, or `cluster` for the files of the control machine.
        KIND: `copies` (full and incremental backups), `binlogs`, `proof` (restore tests), `files` or `own` (the
            files of the control machine).
        good: The last successful run.
        bad: If the last run failed, its time and the reason. Otherwise null.
    """
    try:
        document: Document = read_json(STATE_FILE)
        return document
    except FileNotFoundError:
        return {"since": round(time.time(), 3), "databases": {}}


def last_fetch(database: str) -> Document:
    """Return the result of the last successful download of binary logs, or an empty dictionary."""
    return read()["databases"].get(database, {}).get("binlogs", {}).get("good") or {}


def fetched_until(database: str) -> float:
    """Return when binary logs were last downloaded or found to be unchanged, or 0 if that never happened."""
    timestamp: float = last_fetch(database).get("at", 0)
    return timestamp


def update(name: str, kind: str, **result: Any) -> None:
    """Update the stored result for a database or a file set, and rewrite the metrics."""
    with hold_lock("state"):
        document = read()
        document["databases"].setdefault(name, {}).setdefault(kind, {}).update(result)
        os.makedirs(os.path.dirname(METRICS_FILE), exist_ok=True)  # it is below the folder of STATE_FILE
        write_atomically(STATE_FILE, json.dumps(document, indent=1))
        write_samples(METRICS_FILE, "cluster_backup", samples(document), HELP, durable=True)


def watch(name: str, *kinds: str) -> None:
    """Record from when these kinds of runs are expected, so that a new job does not count as overdue."""
    for kind in kinds:
        if kind not in read()["databases"].get(name, {}):
            update(name, kind, since=round(time.time(), 3))


def record_backup(backup: Backup) -> None:
    """Record a new backup of a database's data files or binary logs."""
    kind = "binlogs" if backup.kind == BINLOGS else "copies"
    update(backup.database, kind, good={**summarize_backup(backup), "position": backup.position}, bad=None)


def summarize_backup(backup: Backup) -> Document:
    """Return the fields of a backup that are stored in the results."""
    return {name: getattr(backup, name) for name in ("id", "kind", "at", "node", "bytes", "stored", "seconds")}


def record_no_changes(database: str, position: str) -> None:
    """Record that the database has not changed since the last download of binary logs."""
    last_success = {**last_fetch(database), "at": round(time.time(), 3), "position": position}
    update(database, "binlogs", good=last_success, bad=None)


def record_failure(name: str, kind: str, reason: str) -> None:
    """Record a failed run."""
    update(name, kind, bad={"at": round(time.time(), 3), "why": reason})


def samples(document: Document) -> Iterator[Sample]:
    """Yield the metrics of all results."""
    for database, kinds in sorted(document["databases"].items()):
        for kind, result in sorted(kinds.items()):
            labels = {"database": database, "kind": kind}
            yield "failed", labels, bool(result.get("bad"))
            if success := result.get("good"):
                yield "last_success_timestamp_seconds", labels, round(success["at"])
                for name, key in (("bytes", "bytes"), ("stored_bytes", "stored"), ("duration_seconds", "seconds")):
                    yield name, labels, success.get(key)
