"""Dashboard of backups: age, restore tests and size."""

from cluster_cli.services.monitoring.dashboards.panel import YES_NO, Dashboard, Panel, Row, query

NAMED = "{{instance}} {{database}} {{kind}}"
HOUR, DAY = 3600, 86400


def age(kinds: str) -> str:
    """Return PromQL for the age of the newest backup of these kinds."""
    return f'min by (database, kind) (time() - cluster_backup_last_success_timestamp_seconds{{kind=~"{kinds}"}})'


BACKUPS = Dashboard(
    "backups",
    "Backups",
    "Age, restore tests and size of the newest backups.",
    (
        Row(
            "Age",
            (
                Panel(
                    "Copies of databases",
                    query(age("copies")),
                    "Age of the newest full or incremental backup on any backup node.",
                    "table",
                    unit="s",
                    width=8,
                    limits=(25 * HOUR, 49 * HOUR),
                    may_be_empty="the schedule starts the first one",
                ),
                Panel(
                    "Binary logs",
                    query(age("binlogs")),
                    "Age of the last fetch. Later writes are lost if all nodes of the database fail.",
                    "table",
                    unit="s",
                    width=8,
                    limits=(5 * 60, 15 * 60),
                    may_be_empty="they are fetched after the first backup",
                ),
                Panel(
                    "Restore tests",
                    query(age("proof")),
                    "Time since the newest backup was restored and compared with a node.",
                    "table",
                    unit="s",
                    width=8,
                    limits=(8 * DAY, 15 * DAY),
                    may_be_empty="the schedule starts the first one",
                ),
                Panel(
                    "The cluster's own files, and those of nodes",
                    query(age("own|files")),
                    "Every `cluster up` stores the cluster's own files. Files of nodes have a schedule.",
                    "table",
                    unit="s",
                ),
                Panel(
                    "Last run failed",
                    query("cluster_backup_failed", NAMED),
                    "Whether the last run of each kind failed, by backup node.",
                    "states",
                    words=YES_NO,
                    limits=(0.5, 1),
                ),
            ),
        ),
        Row(
            "Size and duration",
            (
                Panel(
                    "Read from nodes",
                    query("cluster_backup_bytes", NAMED),
                    "Data read by the last backup (from a node) or the last restore test (from the repository).",
                    unit="bytes",
                ),
                Panel(
                    "Stored",
                    query("cluster_backup_stored_bytes", NAMED),
                    "Data that the last backup added to the repository.",
                    unit="bytes",
                ),
                Panel(
                    "Duration",
                    query("cluster_backup_duration_seconds", NAMED),
                    "Duration of the last successful run that had something to do.",
                    unit="s",
                ),
                Panel(
                    "Free disk space",
                    query(
                        "min by (instance, mountpoint) (node_filesystem_avail_bytes"
                        " and on (instance) cluster_backup_bytes)",
                        "{{instance}} {{mountpoint}}",
                    ),
                    "Free space on the file systems of backup nodes.",
                    unit="bytes",
                ),
            ),
        ),
    ),
    needs="backup",
)
