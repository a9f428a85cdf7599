"""Define the dashboard that shows the age, restore tests and size of backups."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, query

LEGEND = "{{instance}} {{database}} {{kind}}"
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
                    "Database backups",
                    query(age("copies")),
                    "Age of the newest full or incremental backup on any backup node.",
                    "table",
                    unit="s",
                    width=8,
                    limits=(25 * HOUR, 49 * HOUR),
                    empty_reason="the first scheduled run may still be pending",
                ),
                Panel(
                    "Binary logs",
                    query(age("binlogs")),
                    "Time since the last fetch of binary logs. If all database nodes fail, later writes are lost.",
                    "table",
                    unit="s",
                    width=8,
                    limits=(5 * 60, 15 * 60),
                    empty_reason="binary logs are fetched only after the first backup",
                ),
                Panel(
                    "Restore tests",
                    query(age("proof")),
                    "Time since the newest backup was restored and compared with a node.",
                    "table",
                    unit="s",
                    width=8,
                    limits=(8 * DAY, 15 * DAY),
                    empty_reason="the first scheduled run may still be pending",
                ),
                Panel(
                    "File backups",
                    query(age("own|files")),
                    "Age of the newest file backups. Every `cluster up` backs up the cluster's own files, such as"
                    " the topology and the secrets. Files on nodes are backed up on a schedule.",
                    "table",
                    unit="s",
                ),
                Panel(
                    "Last run failed",
                    query("cluster_backup_failed", LEGEND),
                    "Whether the last run of each kind failed, by backup node.",
                    "states",
                    value_texts=YES_NO,
                    limits=(0.5, 1),
                ),
            ),
        ),
        Row(
            "Size and duration",
            (
                Panel(
                    "Data read",
                    query("cluster_backup_bytes", LEGEND),
                    "Data read by the last backup (from a node) or the last restore test (from the repository).",
                    unit="bytes",
                ),
                Panel(
                    "Data stored",
                    query("cluster_backup_stored_bytes", LEGEND),
                    "Data that the last backup added to the repository.",
                    unit="bytes",
                ),
                Panel(
                    "Duration",
                    query("cluster_backup_duration_seconds", LEGEND),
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
    applies=lambda topology: topology.backup,
)
DASHBOARDS = (BACKUPS,)
