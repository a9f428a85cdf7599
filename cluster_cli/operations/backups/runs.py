"""`cluster backup run` and `cluster backup verify`: run jobs on all backup nodes, and record the run."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import backup_nodes, resolve_selection, run_unit
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import own_files
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.run import Run, record_run
from cluster_cli.topology.backup import OWN_FILES

TITLES = {
    "full": "Make full backups",
    "incremental": "Make incremental backups",
    "verify": "Read and verify the repository",
    "prove": "Restore the newest backups, and compare them",
}
FILE_STEPS = {"full": "files-full", "incremental": "files", "verify": "files-verify"}


@dataclass(frozen=True)
class BackupRuns:
    """The results of the backup jobs, with one row for each step, database and node."""

    verb: str
    rows: tuple[dict[str, Any], ...]

    def as_json(self) -> str:
        """Return the JSON document (docs/reference/backups.md)."""
        return json.dumps({"schema_version": 1, "verb": self.verb, "runs": list(self.rows)}, indent=1)


def run_all(workspace: Workspace, verb: str, database: str | None, steps: Sequence[str]) -> BackupRuns:
    """Run these steps in order on every backup node, for the selected databases.

    File sets and the cluster's own files (topology, secrets and keys) are included if `database` names them or is
    None. If a job fails, the other jobs of that step still run, and then ClusterError is raised.
    """
    selected = resolve_selection(workspace, database)
    if database != OWN_FILES:
        backup_nodes(workspace)  # raises an error if the cluster has no backup nodes
    hosts = own_files.copy_hosts(workspace) if selected.own_files else ()
    rows: list[dict[str, Any]] = []
    arguments = {"database": database, "steps": list(steps)}
    with record_run(workspace, verb, list(steps), arguments=arguments) as run:
        for step in steps:
            with run.stage(step, TITLES[step]):
                results = run_step(run, step, step, selected.databases)
                if step == "prove":
                    results += run_step(run, step, "files-prove", selected.sets)
                else:
                    results += run_step(run, step, FILE_STEPS[step], selected.sets)
                    results += own_files.results_by_node(run, hosts, step) if selected.own_files else []
                rows += results
                raise_on_failure(workspace, results)
    return BackupRuns(verb, tuple(rows))


def run_step(run: Run, stage: str, step: str, names: Sequence[str]) -> list[dict[str, Any]]:
    """Run a step for each database or file set, on all its backup nodes in parallel, as part of a stage."""

    def tell(node: str, text: str) -> None:
        run.emit(Step(stage, text, node))

    rows = []
    for name in names:
        results = ssh.on_all(
            backup_nodes(run.workspace, name), partial(run_on_node, step=step, name=name, tell=tell)
        )
        rows += [{"step": step, "database": name, "node": node, **row} for node, row in results.items()]
    return rows


def run_on_node(host: Host, *, step: str, name: str, tell: Any) -> dict[str, Any]:
    """Run a step for one database or file set on one backup node."""
    return run_unit(host, step, name, tell)


def raise_on_failure(workspace: Workspace, rows: Sequence[dict[str, Any]]) -> None:
    """Raise ClusterError if a job failed."""
    failed = [row for row in rows if not row["ok"]]
    for row in failed[1:]:
        tell(f"{row['node']}: {row['step']} of {row['database']}: {row['why']}")
    if failed:
        row = failed[0]
        raise ClusterError(
            f"{row['step']} of {row['database']} failed",
            where=row["node"],
            why=row["why"],
            hint=f"list the backups: cluster backups -C {short_path(workspace)}",
        )
