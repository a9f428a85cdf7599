"""The help texts of the metrics that the role itself collects, and the age of their files."""

import os
import time

HELP = {
    "unit_active": "Whether a systemd unit is active.",
    "unit_failed": "A systemd unit that has failed.",
    "clock_synchronised": "Whether the clock is synchronised.",
    "clock_offset_seconds": "Estimated offset of the clock, as reported by chronyd.",
    "clock_stratum": "NTP stratum: 1 at a reference clock, 1 more for each server in between.",
    "virtual_ip_held": "Whether the node holds a virtual IP.",
    "files_changed": "Number of files that were changed after cluster wrote them.",
    "file_changed": "A file that was changed after cluster wrote it.",
    "backend_server_up": "Whether a backend server answers this load balancer.",
    "backend_chosen_server": "Server that gets all new connections of a backend.",
    "certificate_not_after_seconds": "End of a certificate's validity period.",
    "certificate_successors_end_seconds": "When the last successor of a certificate expires.",
    "certificate_not_before_seconds": "Start of a certificate's validity period.",
    "run_started_timestamp_seconds": "Start time of a recent run of the cluster command.",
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


def is_current(path: str, max_age: float, changed_at: float) -> bool:
    """Return whether a file was written after `changed_at`, and within the last `max_age` seconds."""
    written_at = os.stat(path).st_mtime if os.path.exists(path) else 0
    return changed_at < written_at < time.time() < written_at + max_age
