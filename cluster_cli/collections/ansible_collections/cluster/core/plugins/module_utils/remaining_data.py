"""Describe the data and settings that remain on a node after `cluster down`."""

import glob
import json
import os

from ansible_collections.cluster.core.plugins.module_utils import initial_state

BACKUP_SETTINGS = "/etc/cluster/backup.json"
DATA_FOLDERS = (  # shell patterns
    ("/var/lib/mysql", "the databases"),
    ("/var/lib/mysql.before-*", "the earlier databases"),
    ("/var/lib/mysql-aside", "the earlier databases"),
    ("/var/lib/cluster-sites", "the state files and unreplicated writes of the site"),
    ("/var/lib/cluster-backup", "the restored copies and the records of backups"),
    ("/var/lib/cluster-standby", "the copies of databases"),
    ("/var/lib/cluster-etcd", "the keys of etcd"),
    ("/var/lib/cluster-zookeeper", "the keys of ZooKeeper"),
    ("/var/lib/cluster-cache", "the keys of the cache"),
    ("/srv/www", "the files of web sites"),
    ("/var/lib/cluster-shares", "the files of shares"),
    ("/var/lib/glusterd", "the definitions of shares"),
    ("/var/lib/prometheus/metrics2", "the metrics"),
    ("/var/lib/prometheus/alertmanager", "the silences of alerts"),
    ("/var/lib/grafana", "the dashboards and accounts of Grafana"),
    ("/var/log/cluster", "the logs of the cluster"),
    ("/var/log/sudo-io", "the recordings of sudo sessions"),
)


def data_folders():
    """Return a pattern and a description for each directory with data. Call this while the settings exist."""
    try:
        with open(BACKUP_SETTINGS, encoding="utf-8") as handle:
            return ((glob.escape(json.load(handle)["store"]), "the backups"), *DATA_FOLDERS)
    except (OSError, ValueError, KeyError):
        return (("/srv/cluster-backup", "the backups"), *DATA_FOLDERS)


def describe_remaining(initial, changes, folders):
    """Yield one sentence for each kind of data or setting that remains, with the reason.

    Args:
        initial: The state of the node before `cluster` changed it; None if it was not recorded.
        changes: The node's ledger, which lists the changes that `cluster` made.
        folders: The result of `data_folders`.
    """
    for pattern, description in folders:
        for path in sorted(glob.glob(pattern)):
            if os.path.isdir(path) and os.listdir(path):
                yield f"{path}: {description} are kept; delete the directory if you do not need them"
    new_accounts = [name for name in initial_state.accounts() if initial and name not in initial["accounts"]]
    if new_accounts:
        yield (
            f"accounts and groups {', '.join(new_accounts)}: kept, as they may own files; "
            "to remove one: deluser NAME"
        )
    if any(path.startswith("/etc/sysctl.d/") for path in changes["created"]):
        yield "kernel settings: they stay in effect until the next boot"
