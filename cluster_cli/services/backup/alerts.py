"""Define the alerts about missing, old and failed backups."""

from collections.abc import Iterable, Iterator, Mapping

from cluster_cli.contract.alerts import Alert, urgent_seconds
from cluster_cli.topology.backup import OWN_FILES, Backup
from cluster_cli.topology.database_copies import backed_up_databases, backup_nodes_of
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

LAST_SUCCESS_METRIC = "cluster_backup_last_success_timestamp_seconds"
MISSING_ALERT_NAMES = {"copies": "CopyMissing", "binlogs": "BinlogsMissing", "proof": "ProofMissing"}
JOB_DESCRIPTIONS = {"copies": "backup", "binlogs": "backup of the binary logs", "proof": "successful restore test"}


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about missing, old and failed backups."""
    backup, for_seconds = topology.backup, urgent_seconds(monitoring)
    if not backup:
        return
    yield from database_alerts(topology, backup, for_seconds)
    if backup.files:
        yield from file_alerts(backup, for_seconds)
    summary = "backup node <instance> reports no backup of the topology and the secrets (job: <kind>)"
    seconds = backup.overdue.copies // SECOND
    yield Alert(
        "OwnFilesMissing", never_succeeded_expr("own", {OWN_FILES: backup.nodes}), "warning", summary, seconds
    )


def database_alerts(topology: Topology, backup: Backup, for_seconds: int) -> Iterator[Alert]:
    """Yield the alerts about backups of databases, and about restore tests of databases and services."""
    databases = {name: backup_nodes_of(topology, name) for name in backed_up_databases(topology)}
    tested = databases | dict.fromkeys(backup.files, backup.nodes)
    by_kind = {"copies": databases, "binlogs": databases, "proof": tested}
    by_kind = {kind: names for kind, names in by_kind.items() if names}
    if not by_kind:
        return
    limits = {kind: getattr(backup.overdue, kind) // SECOND for kind in by_kind}
    overdue_exprs = (
        f'time() - {LAST_SUCCESS_METRIC}{{kind="{kind}"}} > {seconds}' for kind, seconds in limits.items()
    )
    yield Alert(
        "BackupOld",
        " or ".join(overdue_exprs),
        "critical",
        "the last successful backup job (<kind>) for <database> on <instance> was <duration> ago",
        for_seconds,
    )
    yield Alert(
        "BackupFailed",
        'cluster_backup_failed{kind!="files"} == 1',
        "warning",
        "the last backup job (<kind>) for <database> on <instance> failed",
        for_seconds,
    )
    for kind, names in by_kind.items():
        summary = f"backup node <instance> reports no {JOB_DESCRIPTIONS[kind]} of <database> (job: <kind>)"
        yield Alert(
            MISSING_ALERT_NAMES[kind], never_succeeded_expr(kind, names), "critical", summary, limits[kind]
        )


def file_alerts(backup: Backup, for_seconds: int) -> Iterator[Alert]:
    """Yield the alerts about file backups.

    In the metrics of file backups, the label `database` holds the name of the entry in `backup.files`.
    """
    seconds = backup.overdue.files // SECOND
    yield Alert(
        "FilesOld",
        f'time() - {LAST_SUCCESS_METRIC}{{kind="files"}} > {seconds}',
        "critical",
        "the last backup of file set <database> on backup node <instance> is <duration> old",
        for_seconds,
    )
    yield Alert(
        "FilesFailed",
        'cluster_backup_failed{kind="files"} == 1',
        "warning",
        "the last backup of file set <database> on backup node <instance> failed",
        for_seconds,
    )
    summary = "backup node <instance> reports no backup of file set <database>"
    backup_nodes = dict.fromkeys(backup.files, backup.nodes)
    yield Alert("FilesMissing", never_succeeded_expr("files", backup_nodes), "critical", summary, seconds)


def never_succeeded_expr(kind: str, backup_nodes: Mapping[str, Iterable[str]]) -> str:
    """Return a PromQL expression that matches if a backup node reports no successful job of this kind.

    Args:
        kind: The value of the label `kind`, for example "binlogs".
        backup_nodes: Maps the name of each database or file set to its backup nodes.
    """
    return " or ".join(
        f'absent({LAST_SUCCESS_METRIC}{{database="{name}",instance="{node}",kind="{kind}"}})'
        for name, nodes in backup_nodes.items()
        for node in nodes
    )
