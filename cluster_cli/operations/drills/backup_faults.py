"""The faults of backups. None of them changes a file in the repository."""

import re
from collections.abc import Callable
from dataclasses import replace
from fnmatch import fnmatch
from secrets import token_hex

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.operations.drills.fault import NONSENSE, ROWS_DELETED, Fault, Request, Victim, full_disk, several
from cluster_cli.operations.drills.missing_path import PATH, with_missing_path
from cluster_cli.operations.drills.web_clients import root_certificate
from cluster_node.backup.settings import LOCKS

SETTINGS = "/etc/cluster/backup.json"
UNKNOWN_ACCESS_KEY = "[default]\naws_access_key_id = cluster-drill\naws_secret_access_key = cluster-drill\n"
MISSING = "cluster-drill-missing"
FAILED = ("BackupFailed", "FilesFailed")  # alerts
RESTART_SECONDS = 5  # how long a repeated backup waits for the nodes that restart their service for files
ALL_JOBS, FREQUENT_JOBS, FILE_JOBS = "cluster-backup@*", "cluster-backup@binlogs:*", "cluster-backup@files:*"


def one_backup(victim: Victim, request: Request) -> Request:
    """Add two things to a request: the backup's unit, and the lock that it shares with other backups."""
    name, job = victim.target.name.partition("/")[2], victim.target.job
    return {**request, "units": [job], "lock": f"{LOCKS}/{'files' if fnmatch(job, FILE_JOBS) else 'copy'}-{name}"}


def failing(
    name: str, what: str, change: Callable[[Victim], Request], applies: Callable[[DrillTarget], object]
) -> Fault:
    """Return a fault in which one backup must fail. `change` returns what this backup sees differently."""
    return Fault(
        name,
        f"a backup on {{node}} {what}, and is then repeated",
        lambda victim: one_backup(victim, {"fault": "job", **change(victim)}),
        applies,
        only_this_service=True,
        fails_job=True,
        repeats_job=True,
        alerts=FAILED,
    )


def repository(victim: Victim) -> str:
    """Return the directory of the node's repository."""
    return victim.target.repository[victim.host.name]


def has_repository(target: DrillTarget) -> bool:
    """Return whether each node of a service keeps its repository on its own disk."""
    return set(target.repository) == set(target.nodes)


def has_bucket(target: DrillTarget) -> bool:
    """Return whether each node of a service keeps its repository in a bucket."""
    return bool(target.bucket_key)


def without_bucket(victim: Victim) -> Request:
    """Return the change that gives a backup the name of a bucket that does not exist."""
    s3 = victim.host.vars["backup_s3"]
    before = f'("bucket": "|"s3:{re.escape(s3["endpoint"])}/){re.escape(s3["bucket"])}'
    return {"path": SETTINGS, "edit": [before, rf"\g<1>{MISSING}-{token_hex(8)}"]}


def with_empty_bucket(_: Victim) -> Request:
    """Return the change that makes a backup look for its repository under an unused prefix."""
    return {"path": SETTINGS, "edit": ['("store": "[^"]+)', rf"\g<1>/{MISSING}"]}


def full_repository(victim: Victim) -> Request:
    """Return the request to fill the disk of the repository and start a backup, unless one is running."""
    return several(
        {"fault": "idle", "jobs": ALL_JOBS, "except": FREQUENT_JOBS},
        {"fault": "fill", "path": repository(victim)},
        one_backup(victim, {"fault": "job"}),
    )


BACKUP_FAULTS = (
    Fault(
        "backup-killed",
        "a backup on {node} is killed, and then repeated",
        lambda victim: one_backup(victim, {"fault": "interrupt"}),
        applies=lambda target: target.job,
        only_this_service=True,
        repeats_job=True,
    ),
    failing(
        "repository-damaged",
        "finds a damaged repository",
        lambda victim: {"path": f"{repository(victim)}/config", "text": NONSENSE},
        has_repository,
    ),
    failing(
        "repository-missing",
        "finds its repository unmounted",
        lambda victim: {"path": repository(victim)},
        has_repository,
    ),
    failing(
        "key-wrong",
        "gets the wrong key",
        lambda victim: {"path": victim.target.key, "text": NONSENSE},
        lambda target: target.job and target.key,
    ),
    failing(
        "bucket-key-wrong",
        "uses an unknown access key for its bucket",
        lambda victim: {"path": victim.target.bucket_key, "text": UNKNOWN_ACCESS_KEY},
        has_bucket,
    ),
    failing(
        "bucket-untrusted",
        "does not trust the certificate of its bucket",
        lambda victim: {"path": victim.target.bucket_authority, "text": root_certificate(victim.workspace)},
        lambda target: target.bucket_authority,
    ),
    failing("bucket-unreachable", "cannot reach its bucket", lambda _: {"offline": True}, has_bucket),
    failing("bucket-missing", "does not find its bucket", without_bucket, has_bucket),
    failing("bucket-empty", "finds no repository in its bucket", with_empty_bucket, has_bucket),
    Fault(
        "path-missing",
        "a backup on {node} includes a path that does not exist, and is then repeated",
        lambda victim: several(
            {"fault": "linger", "pause": RESTART_SECONDS}, one_backup(victim, {"fault": "job"})
        ),
        applies=lambda target: target.file_nodes,
        preparation=with_missing_path,
        needs_force="other backups of files from the same nodes can fail during the drill",
        only_this_service=True,
        fails_job=True,
        logs=lambda _: [PATH],
        repeats_job=True,
        clients_continue=True,
        alerts=FAILED,
    ),
    replace(
        full_disk("a backup on {node} finds a full disk, and is then repeated", full_repository, has_repository),
        fails_job=True,
        repeats_job=True,
        alerts=("DiskFull", *FAILED),
    ),
    Fault(
        ROWS_DELETED,
        "the test rows are deleted, and then restored from the backups on {node}",
        lambda _: {"fault": ROWS_DELETED},
        applies=lambda target: target.restores_rows,
        needs_force="the backup node restores the whole database, which takes as long as a restore test",
        only_this_service=True,
        clients_continue=True,
    ),
)
