"""The files of this node. The record is on disk. The confirmation and the report are in /run, so in memory."""

import json
import os
from contextlib import suppress
from dataclasses import asdict

from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.locks import held
from cluster_node.base.site_permit import RUN
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState

HOME = "/var/lib/cluster-sites"
COPY_NOTE = f"{HOME}/copy"  # exists while the data of this node is replaced with a copy
METRICS = {"database": "cluster_site", "share": "cluster_share_site"}  # how their names begin, by the kind of pair


def read_record(pair: str) -> Record:
    """Return the stored record. Without one, the first site is active."""
    try:
        return Record(**read_json(f"{HOME}/{pair}.json"))
    except FileNotFoundError:
        return Record(pair)


def keep_newer(pair: str, record: Record) -> Record:
    """Store a record if it is newer than the stored one. Return the record that is stored afterwards."""
    if record.order <= (stored := read_record(pair)).order:
        return stored
    with held(f"{HOME}/{pair}.lock"):
        if record.order <= (stored := read_record(pair)).order:
            return stored
        write_atomically(f"{HOME}/{pair}.json", json.dumps(asdict(record)), 0o600)
        folder = os.open(HOME, os.O_RDONLY)
        os.fsync(folder)  # a promotion relies on the record, so it must survive a power loss
        os.close(folder)
    return record


def confirm(pair: str, term: int) -> None:
    """Remember, until the next reboot, that this site is known to be the active one in a term."""
    write_atomically(f"{RUN}/{pair}.confirmed", str(term), 0o600, durable=False)


def is_confirmed(pair: str, term: int) -> bool:
    """Return whether this site is known to be the active one in a term."""
    try:
        return bool(read_json(f"{RUN}/{pair}.confirmed") == term)
    except FileNotFoundError:
        return False


def forget_confirmation(pair: str) -> None:
    """Forget that this site is the active one."""
    with suppress(FileNotFoundError):
        os.unlink(f"{RUN}/{pair}.confirmed")


def request_copy(pair: str) -> None:
    """Ask the service to copy the files of a share without its usual pause."""
    write_atomically(f"{RUN}/{pair}.copy-now", "", durable=False)


def take_copy_request(pair: str) -> bool:
    """Return whether a copy was requested since the last call."""
    try:
        os.unlink(f"{RUN}/{pair}.copy-now")
    except FileNotFoundError:
        return False
    return True


def report_file(pair: str) -> str:
    """Return the file from which the control machine reads the record and the state."""
    return f"{RUN}/{pair}.json"


def write_report(pair: str, kind: str, record: Record, state: NodeState | None) -> None:
    """Write the report, and the metrics. A witness has no state."""
    report = {"record": asdict(record), "state": asdict(state) if state else None}
    write_atomically(report_file(pair), json.dumps(report), 0o600, durable=False)
    if state:
        write_atomically(f"{RUN}/{pair}.prom", metrics(pair, kind, state), durable=False)


def metrics(pair: str, kind: str, state: NodeState) -> str:
    """Return a state in Prometheus's text format. Role node_exporter adds it to its metrics."""
    prefix, labels = METRICS[kind], f'{{{kind}="{pair}",group="{state.site}"}}'
    values = {
        "writable": int(state.writable),
        "following": int(state.follows),
        "delay_seconds": state.delay,
        "backlog_transactions": state.backlog,
    }
    return "".join(f"{prefix}_{name}{labels} {value}\n" for name, value in values.items() if value is not None)
