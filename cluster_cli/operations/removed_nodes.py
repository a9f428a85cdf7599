"""Delete created nodes that are no longer in the topology. They keep serving clients until they are deleted."""

import time
from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.upgrade.losses import BACKUP_KINDS, refuse_removed_backups
from cluster_cli.providers.interface import Provider
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.services.backup.status import QUERY, Backups, last_runs
from cluster_cli.services.backup.status import STATUS as BACKUPS
from cluster_cli.services.database.status import STATUS as DATABASES
from cluster_cli.services.database.status_rows import DatabaseRow

STAGE, TITLE = "removal", "Remove nodes that are not in the topology"
NO_BACKUPS = '{"databases": {}}'


def removed_nodes(workspace: Workspace) -> list[str]:
    """Return the provider's nodes that are not in the topology. Return [] if the provider cannot be used.

    Raises ClusterError if removing nodes from the topology has changed the automatic addresses of other nodes, or
    if a cluster with this name was created from another topology file.
    """
    try:
        provider = open_provider(workspace)
    except ClusterError:
        return []
    return [name for name in provider.states(compare=True) if name not in workspace.topology.nodes]


def run_on_removed_nodes(workspace: Workspace, program: str) -> dict[str, str]:
    """Run a Python program on the removed nodes. Return each node's output, or "" where the program failed."""
    if not (names := removed_nodes(workspace)):
        return {}
    provider = open_provider(workspace)
    results = {name: provider.run(name, ["python3", "-I", "-c", program]) for name in names}
    return {name: result.stdout if result.rc == 0 else "" for name, result in results.items()}


def remove(run: Run, names: Sequence[str]) -> None:
    """Shut these nodes down and remove them with their data, after the other nodes have taken over.

    Raises ClusterError if these nodes have the only data of a database, or the only tested backups.
    """
    if not names:
        return
    with run.stage(STAGE, TITLE):
        workspace = run.workspace
        provider, document = open_provider(workspace), gather(workspace.topology, workspace.render())
        refuse_data_loss(names, DATABASES.of(document))
        if backups := BACKUPS.of(document):
            reports = {name: backup_report(provider, name) for name in names}
            reachable = {name: report is not None for name, report in reports.items()}
            refuse_removed_backups(with_backups(backups, reports), reachable, names)
        provider.remove(names, lambda node, text: run.emit(Step(STAGE, text, node, keep=True)))


def postpone_removal(run: Run, names: Sequence[str]) -> None:
    """Tell the user that these nodes are not removed yet, because the other nodes might not have taken over."""
    for name in names:
        run.emit(
            Step(
                STAGE, "not removed, because another node was lost; the next `up` will remove it", name, keep=True
            )
        )


def backup_report(provider: Provider, node: str) -> Mapping[str, Any] | None:
    """Return a node's report of its last backups, or None if the node is unreachable. The report can be empty."""
    result = provider.run(node, ["sh", "-c", f"{QUERY} 2>/dev/null || echo '{NO_BACKUPS}'"])
    return result.json({}) or None


def with_backups(known: Backups, reports: Mapping[str, Mapping[str, Any] | None]) -> Backups:
    """Return the known backups, extended by those of nodes that are not in the topology.

    `reports` has the backup reports of these nodes. An unreachable node is assumed to have backups of
    everything.
    """
    backups = {name: dict(runs) for name, runs in known.items()}
    for node, report in reports.items():
        for name, runs in backups.items():
            if report is None or name in report.get("databases", {}):
                runs[node] = last_runs(report or {}, name, time.time(), BACKUP_KINDS)
    return backups


def refuse_data_loss(names: Sequence[str], databases: Mapping[str, DatabaseRow]) -> None:
    """Raise ClusterError if none of a database's remaining nodes accepts writes."""
    for database, row in databases.items():
        if not row["writable"] and not row.get("read_only_site"):
            raise ClusterError(
                f"{' and '.join(names)}: not removed",
                why=f"no other node of database `{database}` accepts writes, "
                "so the nodes to be removed may have the only copy of its data",
                hint="add the node back to the topology, then run `cluster status`",
            )
