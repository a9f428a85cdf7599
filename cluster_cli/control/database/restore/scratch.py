"""Restore a database to a scratch directory on a backup node."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import ssh_run
from cluster_cli.control.database.restore.requests import run_request
from cluster_cli.runs.run import Run

NodeRequest = Mapping[str, str | bool | int]  # for its keys, see `Request` in cluster_node/backup/restore_plan.py
START_SCRATCH_SERVER = (
    "systemctl start cluster-backup-scratch@{0} >&2; systemctl is-active cluster-backup-scratch@{0}"
)


def restore_to_scratch(
    run: Run, host: Host, database: str, restore_point: NodeRequest, *, serve: bool = True, stage: str = "restore"
) -> dict[str, Any]:
    """Restore a database to a scratch directory on a backup node, and return the node's reply.

    With `serve`, a database server is started on the restored data. Progress is reported as steps of `stage`.
    """

    def notify(node: str, text: str) -> None:
        run.emit(Step(stage, text, node))

    ssh_run(host, f"systemctl stop cluster-backup-scratch@{database}")
    outcome = run_request(host, "restore", database, restore_point, notify)
    if not outcome["ok"]:
        raise restore_error(host, database, outcome["why"])
    if serve and (state := ssh_run(host, START_SCRATCH_SERVER.format(database)).strip()) != "active":
        raise restore_error(host, database, f"the server for the restored data is {state}")
    result: dict[str, Any] = outcome["result"]
    return result


def restore_error(host: Host, database: str, reason: str) -> ClusterError:
    """Return the error for a failed restore."""
    return ClusterError(
        f"{database} was not restored", where=host.name, why=reason, hint="the running database was not changed"
    )
