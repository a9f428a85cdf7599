"""Describe the data and settings that remain on a node after `cluster down`."""

import os

from ansible_collections.cluster.core.plugins.module_utils import initial_state

DATA_FOLDERS = (
    ("/var/lib/mysql", "the databases"),
    ("/var/lib/cluster-backup", "the backups"),
    ("/var/lib/cluster-standby", "the copies of databases"),
    ("/var/lib/cluster-etcd", "the data of etcd"),
    ("/var/lib/cluster-zookeeper", "the data of ZooKeeper"),
    ("/srv/www", "the files of web sites"),
    ("/var/lib/cluster-shares", "the files of shares"),
    ("/var/log/cluster", "the logs of the cluster"),
)


def describe_remaining(initial, changes):
    """Yield one sentence for each kind of data or setting that remains, with the reason.

    Args:
        initial: The state of the node before `cluster` changed it; None if it was not recorded.
        changes: The node's ledger, which lists the changes that `cluster` made.
    """
    for path, description in DATA_FOLDERS:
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
