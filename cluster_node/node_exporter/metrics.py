"""The Prometheus text format, and the meaning of each metric."""

import json
import os
import time
from collections.abc import Iterable, Mapping

Row = tuple[str, Mapping[str, str], object]  # name without `cluster_`, labels, value

HELP = {
    "unit_active": "Whether a systemd unit runs.",
    "unit_failed": "A systemd unit that has failed.",
    "clock_synchronised": "Whether the clock is synchronised.",
    "clock_offset_seconds": "Estimated offset of the clock, as reported by chronyd.",
    "clock_stratum": "NTP stratum: 1 at a reference clock, 1 more for each server in between.",
    "virtual_ip_held": "Whether the node holds a virtual IP.",
    "files_changed": "Number of files written by cluster that were changed since.",
    "file_changed": "A file written by cluster that was changed since.",
    "backend_server_up": "Whether a server of a backend answers this balancer.",
    "backend_chosen_server": "Server that gets all new connections of a backend.",
    "certificate_not_after_seconds": "End of the validity of a certificate.",
    "certificate_not_before_seconds": "Start of the validity of a certificate.",
    "run_started_timestamp_seconds": "Start of a recent run of cluster.",
    "run_seconds": "Duration of a run.",
    "run_changed": "Number of changes made by a run.",
    "database_writable": "Whether the node's database server accepts writes.",
    "database_readable": "Whether the node's database server accepts reads.",
    "database_quorum": "Whether the server reaches a majority of its group.",
    "database_members": "Number of group members that the server reaches.",
    "database_replication_running": "Whether a replica receives and applies changes.",
    "database_lag_seconds": "Replication lag of a replica.",
    "database_acknowledging_replicas": "Number of replicas that acknowledge the writes of a primary.",
}


def text(rows: Iterable[Row]) -> str:
    """Return metrics in the text format, grouped by name."""
    by_name: dict[str, list[str]] = {}
    for name, labels, value in rows:
        marks = ",".join(f"{key}={json.dumps(each, ensure_ascii=False)}" for key, each in labels.items())
        by_name.setdefault(name, []).append(f"cluster_{name}{{{marks}}} {value}")
    lines = []
    for name, samples in by_name.items():
        lines += [f"# HELP cluster_{name} {HELP[name]}", f"# TYPE cluster_{name} gauge", *samples]
    return "".join(f"{line}\n" for line in lines)


def is_current(path: str, seconds: float, changed: float) -> bool:
    """Return whether a file was written after the time `changed`, and within the last `seconds`."""
    written = os.stat(path).st_mtime if os.path.exists(path) else 0
    return changed < written < time.time() < written + seconds
