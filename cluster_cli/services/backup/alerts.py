"""Alerts about missing, old and failed backups."""

from collections.abc import Iterable, Iterator, Mapping

from cluster_cli.contract.alerts import Alert, urgent_seconds
from cluster_cli.contract.snapshots import snapshots_by_name
from cluster_cli.topology.backup import OWN_FILES, Backup
from cluster_cli.topology.database_copies import backed_up, backup_nodes_of
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

LAST_BACKUP = "cluster_backup_last_success_timestamp_seconds"
MISSING = {"copies": "CopyMissing", "binlogs": "BinlogsMissing", "proof": "ProofMissing"}
JOBS = {"copies": "backup", "binlogs": "backup of the binary logs", "proof": "successful restore test"}


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about missing, old and failed backups."""
    backup, urgent = topology.backup, urgent_seconds(monitoring)
    if not backup:
        return
    yield from copies(topology, backup, urgent)
    if backup.files:
        yield from files(backup, urgent)
    summary = "backup node <instance> reports no backup of the topology and the secrets (job: <kind>)"
    seconds = backup.overdue.copies // SECOND
    yield Alert("OwnFilesMissing", never_succeeded("own", {OWN_FILES: backup.nodes}), "warning", summary, seconds)


def copies(topology: Topology, backup: Backup, urgent: int) -> Iterator[Alert]:
    """Yield the alerts about backups of databases, and about restore tests of databases and services."""
    databases = {name: backup_nodes_of(topology, name) for name in backed_up(topology)}
    tested = databases | dict.fromkeys(snapshots_by_name(topology), backup.nodes)
    by_kind = {"copies": databases, "binlogs": databases, "proof": tested}
    by_kind = {kind: names for kind, names in by_kind.items() if names}
    if not by_kind:
        return
    limits = {kind: getattr(backup.overdue, kind) // SECOND for kind in by_kind}
    old = (f'time() - {LAST_BACKUP}{{kind="{kind}"}} > {seconds}' for kind, seconds in limits.items())
    yield Alert(
        "BackupOld",
        " or ".join(old),
        "critical",
        "the last successful backup job (<kind>) for <database> on <instance> was <duration> ago",
        urgent,
    )
    yield Alert(
        "BackupFailed",
        'cluster_backup_failed{kind!="files"} == 1',
        "warning",
        "the last backup job (<kind>) for <database> on <instance> failed",
        urgent,
    )
    for kind, names in by_kind.items():
        summary = f"backup node <instance> reports no {JOBS[kind]} of <database> (job: <kind>)"
        yield Alert(MISSING[kind], never_succeeded(kind, names), "critical", summary, limits[kind])


def files(backup: Backup, urgent: int) -> Iterator[Alert]:
    """Yield the alerts about backups of files. In their metrics, the label `database` names the file set."""
    seconds = backup.overdue.files // SECOND
    yield Alert(
        "FilesOld",
        f'time() - {LAST_BACKUP}{{kind="files"}} > {seconds}',
        "critical",
        "the last backup of file set <database> on backup node <instance> is <duration> old",
        urgent,
    )
    yield Alert(
        "FilesFailed",
        'cluster_backup_failed{kind="files"} == 1',
        "warning",
        "the last backup of file set <database> on backup node <instance> failed",
        urgent,
    )
    summary = "backup node <instance> reports no backup of file set <database>"
    backup_nodes = dict.fromkeys(backup.files, backup.nodes)
    yield Alert("FilesMissing", never_succeeded("files", backup_nodes), "critical", summary, seconds)


def never_succeeded(kind: str, backup_nodes: Mapping[str, Iterable[str]]) -> str:
    """Return PromQL that matches backup nodes that report no successful backup job of this kind.

    Args:
        kind: The value of the label `kind`, for example "binlogs".
        backup_nodes: The backup nodes of each database or file set, by its name.
    """
    return " or ".join(
        f'absent({LAST_BACKUP}{{database="{name}",instance="{node}",kind="{kind}"}})'
        for name, nodes in backup_nodes.items()
        for node in nodes
    )
