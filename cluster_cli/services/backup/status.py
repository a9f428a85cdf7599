"""Report the age of the last backups and restore tests in `cluster status`."""

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any, Literal, TypedDict

from cluster_cli.base.durations import short_duration
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.backed_up import file_sets
from cluster_cli.contract.document import node_reachability
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Status, StatusProblem
from cluster_cli.contract.unknown import unknown_nodes
from cluster_cli.topology.backup import OWN_FILES
from cluster_cli.topology.database_copies import backed_up_databases, backup_nodes_of
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

QUERY = "cat /var/lib/cluster-backup/state.json"
# A run is one execution of a backup job. These are the kinds of runs for a database, a file set (an entry of
# `backup.files`) or a service's store, and the cluster's own files, such as its topology and secrets.
# "copies" means a full or incremental backup, and "proof" means a restore test.
Kind = Literal["copies", "binlogs", "proof", "files", "own"]
DATABASE_KINDS: tuple[Kind, ...] = ("copies", "binlogs", "proof")
FILE_KINDS: tuple[Kind, ...] = ("files", "proof")
OWN_FILE_KINDS: tuple[Kind, ...] = ("own",)
OVERDUE_MESSAGES = {
    "copies": "the last backup of {} is {} old",
    "binlogs": "the binary logs of {} were last fetched {} ago",
    "proof": "the last restore test of {} was {} ago",
    "files": "the last backup of {} is {} old",
}
NEVER_RAN_MESSAGES: dict[Kind, str] = {
    "copies": "there is no backup of {}",
    "binlogs": "the binary logs of {} were never fetched",
    "proof": "no restore test of {} has succeeded yet",
    "files": "there is no backup of {}",
    "own": "the {}'s own files were never backed up; run `cluster backup run cluster`",
}


class LastRun(TypedDict):
    """The last successful run of one kind, and the error of the most recent run if that failed."""

    age_seconds: int | None
    at: str | None
    id: str | None
    seconds: float | None
    failed: str | None


class BackupRow(TypedDict, total=False):
    """The last runs of one backup on one backup node. It has a key for each kind of run that the backup has."""

    copies: LastRun
    binlogs: LastRun
    files: LastRun
    proof: LastRun
    own: LastRun
    watched_seconds: int | None
    unknown: bool


Backups = dict[str, dict[str, BackupRow]]  # by the name of the backup, and then by backup node


def describe_backups(topology: Topology, outcomes: Mapping[str, Outcome], now: float) -> Backups:
    """Return the last runs, by the name of the backup and then by backup node.

    The backups of the cluster's own files have the name `cluster`.

    Args:
        topology: The topology of the cluster.
        outcomes: The outcome of QUERY on each backup node.
        now: The current Unix time.
    """
    nodes = topology.backup.nodes if topology.backup else ()
    reports: dict[str, dict[str, Any]] = {node: outcomes.get(node, NOT_RUN).json({}) for node in nodes}
    unknown = unknown_nodes(outcomes, nodes)
    return {
        name: {
            node: last_runs(reports[node], name, now, run_kinds)
            | (BackupRow(unknown=True) if node in unknown else BackupRow())
            for node in backup_nodes_of(topology, name)
        }
        for name, run_kinds in kinds_by_backup(topology).items()
    }


def kinds_by_backup(topology: Topology) -> dict[str, tuple[Kind, ...]]:
    """Return the kinds of runs for everything that is backed up, by the name of the backup."""
    kinds_by_name: dict[str, tuple[Kind, ...]] = dict.fromkeys(backed_up_databases(topology), DATABASE_KINDS)
    kinds_by_name |= dict.fromkeys(file_sets(topology), FILE_KINDS)
    return kinds_by_name | ({OWN_FILES: OWN_FILE_KINDS} if topology.backup else {})


def last_runs(report: Mapping[str, Any], database: str, now: float, run_kinds: tuple[Kind, ...]) -> BackupRow:
    """Return the last run of each kind of backup job, for one database or file set."""
    runs_by_kind = report.get("databases", {}).get(database, {})
    starts = [report.get("since"), *(runs.get("since") for runs in runs_by_kind.values())]
    since = max((start for start in starts if start is not None), default=None)
    row: BackupRow = {}
    for kind in run_kinds:
        row[kind] = last_run(runs_by_kind.get(kind, {}), now)
    row["watched_seconds"] = None if since is None else round(now - since)
    return row


def last_run(runs: Mapping[str, Any], now: float) -> LastRun:
    """Return the last successful run of one kind. If the most recent run failed, also return its error."""
    last_success, last_failure = runs.get("good") or {}, runs.get("bad") or {}
    timestamp = last_success.get("at")
    return {
        "age_seconds": None if timestamp is None else max(0, round(now - timestamp)),
        "at": None if timestamp is None else datetime.fromtimestamp(timestamp, UTC).isoformat(timespec="seconds"),
        "id": last_success.get("id"),
        "seconds": last_success.get("seconds"),
        "failed": last_failure.get("why"),
    }


def problems(topology: Topology, rows: Backups, reachable: Mapping[str, bool]) -> Iterator[StatusProblem]:
    """Yield a problem for each failed or overdue backup. Skip unreachable backup nodes."""
    for database, nodes in rows.items():
        for node, runs in nodes.items():
            if reachable.get(node):
                yield from backup_problems(topology, database, node, runs)


def backup_problems(topology: Topology, database: str, node: str, runs: BackupRow) -> Iterator[StatusProblem]:
    """Yield the problems of one database or file set on one backup node."""
    for kind in (name for name in NEVER_RAN_MESSAGES if name in runs):
        last_run, command = runs[kind], f"cluster backup {'verify' if kind == 'proof' else 'run'} {database}"
        if last_run["failed"]:
            yield StatusProblem(f"{node}: {kind_name(kind)} of {database} failed: {last_run['failed']}", command)
        if last_run["age_seconds"] is not None and kind not in OVERDUE_MESSAGES:
            continue  # the cluster's own files are backed up only when they change, so they are never overdue
        age = last_run["age_seconds"] if last_run["age_seconds"] is not None else runs["watched_seconds"]
        limit = getattr(
            topology.backup and topology.backup.overdue, kind if kind in OVERDUE_MESSAGES else "copies"
        )
        if age is not None and age * SECOND > limit:
            text = OVERDUE_MESSAGES[kind] if last_run["age_seconds"] is not None else NEVER_RAN_MESSAGES[kind]
            yield StatusProblem(f"{node}: {text.format(database, short_duration(age))}", command)


def kind_name(kind: str) -> str:
    """Return the phrase that messages use for the last run of this kind."""
    names = {"binlogs": "the last download of binary logs", "proof": "the last restore test"}
    return names.get(kind, "the last backup")


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the status query for a backup node; empty for any other node."""
    return {"backup": QUERY} if "backup" in host.groups else {}


STATUS: Status[Backups] = Status(
    "backups",
    queries,
    lambda answers: describe_backups(
        answers.topology, answers.for_query("backup"), answers.queried_at.timestamp()
    ),
    lambda topology, document: problems(topology, STATUS.of(document), node_reachability(document)),
)
