"""The age of the last backups and restore tests."""

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from cluster_cli.base.durations import short_duration
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import snapshots_by_name
from cluster_cli.contract.status import Status, StatusProblem, reachable
from cluster_cli.services.backup.variables import file_sets
from cluster_cli.topology.backup import OWN_FILES
from cluster_cli.topology.database_copies import backed_up, backup_nodes_of
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

QUESTION = "cat /var/lib/cluster-backup/state.json"
# The kinds of runs for a database, a file set, a service with snapshots, and the cluster's own files. "copies" are
# full and incremental backups, and "proof" is a restore test.
KINDS, OF_FILES, OF_SNAPSHOTS, OWN = ("copies", "binlogs", "proof"), ("files",), ("files", "proof"), ("own",)
OVERDUE = {
    "copies": "the last backup of {} is {} old",
    "binlogs": "the binary logs of {} were last fetched {} ago",
    "proof": "the last restore test of {} is {} old",
    "files": "the last backup of {} is {} old",
}
NEVER = {
    "copies": "there is no backup of {}",
    "binlogs": "the binary logs of {} were never fetched",
    "proof": "no restore test of {} was made yet",
    "files": "there is no backup of {}",
    "own": "the {}'s own files were never backed up: cluster backup run cluster",
}


def described(topology: Topology, outcomes: Mapping[str, Outcome], now: float) -> dict[str, Any]:
    """Return the last runs, by the name of the backup and then by backup node.

    The backups of the cluster's own files have the name `cluster`.

    Args:
        topology: The topology of the cluster.
        outcomes: The answer of each backup node to QUESTION.
        now: The current time, in seconds since 1970.
    """
    nodes = topology.backup.nodes if topology.backup else ()
    reports: dict[str, dict[str, Any]] = {node: outcomes.get(node, NOT_RUN).json({}) for node in nodes}
    return {
        name: {node: last_runs(reports[node], name, now, run_kinds) for node in backup_nodes_of(topology, name)}
        for name, run_kinds in kinds(topology).items()
    }


def kinds(topology: Topology) -> dict[str, tuple[str, ...]]:
    """Return the kinds of runs of each database, file set, service, and the cluster's own files."""
    kinds_by_name: dict[str, tuple[str, ...]] = dict.fromkeys(backed_up(topology), KINDS)
    kinds_by_name |= dict.fromkeys(file_sets(topology), OF_FILES)
    kinds_by_name |= dict.fromkeys(snapshots_by_name(topology), OF_SNAPSHOTS)
    return kinds_by_name | ({OWN_FILES: OWN} if topology.backup else {})


def last_runs(report: Mapping[str, Any], database: str, now: float, run_kinds: tuple[str, ...]) -> dict[str, Any]:
    """Return, for one database or file set, the last run of each kind."""
    kinds = report.get("databases", {}).get(database, {})
    since = report.get("since")
    rows = {kind: last_run(kinds.get(kind, {}), now) for kind in run_kinds}
    return {**rows, "watched_seconds": None if since is None else round(now - since)}


def last_run(runs: Mapping[str, Any], now: float) -> dict[str, Any]:
    """Return the last successful run of a kind, and the error of the most recent run if that run failed."""
    last_success, last_failure = runs.get("good") or {}, runs.get("bad") or {}
    at = last_success.get("at")
    return {
        "age_seconds": None if at is None else max(0, round(now - at)),
        "at": None if at is None else datetime.fromtimestamp(at, UTC).isoformat(timespec="seconds"),
        "id": last_success.get("id"),
        "seconds": last_success.get("seconds"),
        "failed": last_failure.get("why"),
    }


def problems(
    topology: Topology, rows: Mapping[str, Any], reachable: Mapping[str, bool]
) -> Iterator[StatusProblem]:
    """Yield each failed or overdue backup."""
    for database, nodes in rows.items():
        for node, runs in nodes.items():
            if reachable.get(node):
                yield from problems_of(topology, database, node, runs)


def problems_of(topology: Topology, database: str, node: str, runs: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield each failed or overdue backup of one database on one backup node."""
    for kind in (name for name in NEVER if name in runs):
        last_run, command = runs[kind], f"cluster backup {'verify' if kind == 'proof' else 'run'} {database}"
        if last_run["failed"]:
            yield StatusProblem(f"{node}: {kind_name(kind)} of {database} failed: {last_run['failed']}", command)
        if last_run["age_seconds"] is not None and kind not in OVERDUE:
            continue  # the cluster's own files are backed up only when they change
        age = last_run["age_seconds"] if last_run["age_seconds"] is not None else runs["watched_seconds"]
        limit = getattr(topology.backup and topology.backup.overdue, kind if kind in OVERDUE else "copies")
        if age is not None and age * SECOND > limit:
            text = OVERDUE[kind] if last_run["age_seconds"] is not None else NEVER[kind]
            yield StatusProblem(f"{node}: {text.format(database, short_duration(age))}", command)


def kind_name(kind: str) -> str:
    """Return the name of a kind of run for messages."""
    names = {"binlogs": "the last download of binary logs", "proof": "the last restore test"}
    return names.get(kind, "the last backup")


def questions(_: Topology, host: Host) -> dict[str, str]:
    """Return the command for backup nodes."""
    return {"backup": QUESTION} if "backup" in host.groups else {}


STATUS = Status(
    "backups",
    questions,
    lambda answers: described(answers.topology, answers.to("backup"), answers.at.timestamp()),
    lambda topology, document: problems(topology, document["backups"], reachable(document)),
)
