"""Read and write the service's files on this node.

The record, which names the active site, is stored on disk. Two other files are stored in /run, so a reboot deletes
them: the confirmation that this node's site is active, and the report of this node's state.
"""

import json
import os
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import asdict

from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.locks import hold_lock
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.base.site_permit import RUN_DIR
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState

STATE_FOLDER = "/var/lib/cluster-sites"
COPY_NOTE = f"{STATE_FOLDER}/copy"  # exists while this node's data is being replaced with a copy
METRIC_PREFIXES = {"database": "cluster_site", "share": "cluster_share_site"}  # by the kind of pair


def read_record(pair: str) -> Record:
    """Return the stored record. If none is stored, return a record in which the first site is active."""
    try:
        return Record(**read_json(f"{STATE_FOLDER}/{pair}.json"))
    except FileNotFoundError:
        return Record(pair)


def keep_newer(pair: str, record: Record) -> Record:
    """Store a record if it is newer than the stored one. Return the record that is stored afterwards."""
    if record.order <= (stored := read_record(pair)).order:
        return stored
    with hold_lock(f"{STATE_FOLDER}/{pair}.lock"):
        if record.order <= (stored := read_record(pair)).order:
            return stored
        write_atomically(f"{STATE_FOLDER}/{pair}.json", json.dumps(asdict(record)), 0o600)
        folder = os.open(STATE_FOLDER, os.O_RDONLY)
        os.fsync(folder)  # a promotion relies on the record, so it must survive a power loss
        os.close(folder)
    return record


def confirm(pair: str, term: int) -> None:
    """Remember until the next reboot that this site is confirmed as the active site for `term`."""
    write_atomically(f"{RUN_DIR}/{pair}.confirmed", str(term), 0o600, durable=False)


def is_confirmed(pair: str, term: int) -> bool:
    """Return whether this site is confirmed as the active site for `term`."""
    try:
        return bool(read_json(f"{RUN_DIR}/{pair}.confirmed") == term)
    except FileNotFoundError:
        return False


def forget_confirmation(pair: str) -> None:
    """Delete the confirmation that this site is the active site."""
    with suppress(FileNotFoundError):
        os.unlink(f"{RUN_DIR}/{pair}.confirmed")


def request_copy(pair: str) -> None:
    """Ask the service to copy the files of a share without its usual pause."""
    write_atomically(f"{RUN_DIR}/{pair}.copy-now", "", durable=False)


def take_copy_request(pair: str) -> bool:
    """Return whether a copy was requested since the last call."""
    try:
        os.unlink(f"{RUN_DIR}/{pair}.copy-now")
    except FileNotFoundError:
        return False
    return True


def report_file(pair: str) -> str:
    """Return the file from which the control machine reads the record and the state."""
    return f"{RUN_DIR}/{pair}.json"


def write_report(pair: str, kind: str, record: Record, state: NodeState | None) -> None:
    """Write the report and the metrics. A witness has no state, so it gets no metrics."""
    report = {"record": asdict(record), "state": asdict(state) if state else None}
    write_atomically(report_file(pair), json.dumps(report), 0o600, durable=False)
    if state:
        write_samples(f"{RUN_DIR}/{pair}.prom", METRIC_PREFIXES[kind], samples(pair, kind, state))


def samples(pair: str, kind: str, state: NodeState) -> Iterator[Sample]:
    """Yield a state as metrics."""
    labels = {kind: pair, "group": state.site}
    yield "writable", labels, int(state.writable)
    yield "following", labels, int(state.follows)
    yield "delay_seconds", labels, state.delay
    yield "backlog_transactions", labels, state.backlog
