"""Tell the backup nodes that the data of a database was replaced, and start its new history of backups."""

import json

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.backup_nodes import BACKUP_PROGRAM, backup_nodes, parse_reply, ssh_run
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes import ssh

MARK_SECONDS = 600.0


def mark_new_history(live: LiveDatabase, to: str, seed: str) -> None:
    """Record on every backup node that the data was replaced. Raises ClusterError if a node fails.

    Args:
        to: A description of the new data, for example the restored position.
        seed: The first node to get the data.
    """
    text = json.dumps({"to": to, "node": seed})
    for host in backup_nodes(live.workspace, live.name):
        output = ssh.run(host, f"{BACKUP_PROGRAM} mark {live.name}", stdin=text, timeout=MARK_SECONDS)
        if "why" in (reply := parse_reply(output)):
            raise ClusterError(
                f"{host.name} could not record that the data of {live.name} was replaced",
                why=reply["why"],
                hint="fix the cause, then run the same command again to continue",
            )


def start_full_backups(live: LiveDatabase) -> None:
    """Start full backups of the current data."""
    for host in backup_nodes(live.workspace, live.name):
        ssh_run(host, f"systemctl start --no-block cluster-backup@full:{live.name}.service")
    live.report(
        "",
        f"a full backup of {live.name} is running, because older backups cannot be combined with the new history",
    )


def wait_for_full_backups(live: LiveDatabase, seconds: int) -> None:
    """Wait for the backups that `start_full_backups` started, for at most `seconds` on each backup node."""
    running = f"systemctl list-jobs --no-legend cluster-backup@full:{live.name}.service | grep -q ."
    for host in backup_nodes(live.workspace, live.name):
        live.report(host.name, "making a full backup")
        live.run(host.name, f"timeout {seconds} sh -c 'while {running}; do sleep 0.5; done'", seconds=seconds + 10)
