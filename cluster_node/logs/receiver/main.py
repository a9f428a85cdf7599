"""Run rsyslog as a log receiver while there is enough free space, and remove old logs.

rsyslog loses records that it cannot write. On a full disk, it reports "message lost" for each record. So this
program stops rsyslog before the disk is full. The sending nodes keep the records that no receiver has
acknowledged, and send them later. This program also stops rsyslog when the receiver's certificate expires.

Usage: log-receiver CONFIG RESERVED_MEGABYTES LIMIT_MEGABYTES METRICS FOLDER=DAYS...

Arguments:
    CONFIG: The configuration file of rsyslog.
    RESERVED_MEGABYTES: The disk space that must stay free.
    LIMIT_MEGABYTES: The size limit for all stored logs, or 0 for no limit. Above the limit, the oldest logs are
        removed. Logs in the last FOLDER are removed only if removing the old logs of the other folders is not
        enough.
    METRICS: The file to which metrics for Prometheus are written.
    FOLDER=DAYS: A directory with logs, and for how many days its logs are kept.
"""

import signal
import sys

from cluster_node.base.metrics import write_samples
from cluster_node.logs.receiver.retention import StoredLogs
from cluster_node.logs.receiver.rsyslog import Rsyslog, receive

HELP = {
    "taken": "Whether logs are accepted. It is 0 with a full disk, an expired certificate or a closed port.",
    "kept_bytes": "Size of all stored logs.",
    "removed_bytes_total": "Bytes removed to stay below the size limit, since the receiver started.",
}


def main() -> int:
    """Receive logs until SIGTERM. Return 1 if rsyslog exited by itself."""
    config, reserved, limit, metrics_path, *folders = sys.argv[1:]
    days = {folder: int(number) for folder, _, number in (arg.rpartition("=") for arg in folders)}
    rsyslog, stored = Rsyslog(config), StoredLogs(days, int(limit) << 20)
    signal.signal(signal.SIGHUP, lambda *_: rsyslog.reopen_files())
    signal.signal(signal.SIGTERM, lambda *_: rsyslog.stopping.set())

    def report(accepted: bool) -> None:
        values = {"taken": accepted, "kept_bytes": stored.size, "removed_bytes_total": stored.removed_bytes}
        write_samples(metrics_path, "cluster_logs", ((name, {}, value) for name, value in values.items()), HELP)

    try:
        return receive(rsyslog, stored, int(reserved) << 20, report)
    finally:
        rsyslog.stop()
