"""Define the faults that affect backups. None of these faults changes a file in the backup repository."""

import re
from collections.abc import Callable
from dataclasses import replace
from fnmatch import fnmatch
from secrets import token_hex

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.control.backup.missing_path import MISSING_PATH, with_missing_path
from cluster_cli.control.faults import (
    INVALID_CONFIG,
    ROWS_DELETED,
    Fault,
    Request,
    Victim,
    combine_requests,
    full_disk_fault,
)
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_node.backup.settings import LOCKS_DIR

SETTINGS_FILE = "/etc/cluster/backup.json"
UNKNOWN_ACCESS_KEY = "[default]\naws_access_key_id = cluster-drill\naws_secret_access_key = cluster-drill\n"
MISSING_NAME = "cluster-drill-missing"
FAILURE_ALERTS = ("BackupFailed", "FilesFailed")
RESTART_SECONDS = 5  # the repeated backup waits this long, so that the nodes can restart their file service
ALL_JOBS, FREQUENT_JOBS, FILE_JOBS = "cluster-backup@*", "cluster-backup@binlogs:*", "cluster-backup@files:*"


def backup_request(victim: Victim, request: Request) -> Request:
    """Add two values to a fault request: the backup job's systemd unit, and the lock that backup jobs share."""
    name, job = victim.target.name.partition("/")[2], victim.target.job
    return {
        **request,
        "units": [job],
        "lock": f"{LOCKS_DIR}/{'files' if fnmatch(job, FILE_JOBS) else 'copy'}-{name}",
    }


def failing_backup_fault(
    name: str, description: str, change: Callable[[Victim], Request], applies: Callable[[DrillTarget], object]
) -> Fault:
    """Return a fault that must make one backup fail.

    `change` returns a description of the damage, such as a wrong key file. The damage is visible only to the
    process of this one backup.
    """
    return Fault(
        name,
        f"a backup on {{node}} {description}, and is then repeated",
        lambda victim: backup_request(victim, {"fault": "job", **change(victim)}),
        applies,
        only_this_service=True,
        fails_job=True,
        repeats_job=True,
        alerts=FAILURE_ALERTS,
    )


def repository_path(victim: Victim) -> str:
    """Return the directory of the node's repository."""
    return victim.target.repository[victim.host.name]


def has_repository(target: DrillTarget) -> bool:
    """Return whether each node of a service keeps its repository on its own disk."""
    return set(target.repository) == set(target.nodes)


def has_bucket(target: DrillTarget) -> bool:
    """Return whether each node of a service keeps its repository in a bucket."""
    return bool(target.bucket_key)


def with_missing_bucket(victim: Victim) -> Request:
    """Return the change that makes a backup look for its repository in a bucket that does not exist."""
    s3 = victim.host.vars["backup_s3"]
    pattern = f'("bucket": "|"s3:{re.escape(s3["endpoint"])}/){re.escape(s3["bucket"])}'
    return {"path": SETTINGS_FILE, "edit": [pattern, rf"\g<1>{MISSING_NAME}-{token_hex(8)}"]}


def with_empty_bucket(_: Victim) -> Request:
    """Return the change that makes a backup look for its repository under an unused prefix."""
    return {"path": SETTINGS_FILE, "edit": ['("store": "[^"]+)', rf"\g<1>/{MISSING_NAME}"]}


def fill_repository_request(victim: Victim) -> Request:
    """Return the request to fill the repository's disk and start a backup.

    The node refuses this request if a backup is already running.
    """
    return combine_requests(
        {"fault": "idle", "jobs": ALL_JOBS, "except": FREQUENT_JOBS},
        {"fault": "fill", "path": repository_path(victim)},
        backup_request(victim, {"fault": "job"}),
    )


FAULTS = (
    Fault(
        "backup-killed",
        "a backup on {node} is killed, and then repeated",
        lambda victim: backup_request(victim, {"fault": "interrupt"}),
        applies=lambda target: target.job,
        only_this_service=True,
        repeats_job=True,
    ),
    failing_backup_fault(
        "repository-damaged",
        "finds a damaged repository",
        lambda victim: {"path": f"{repository_path(victim)}/config", "text": INVALID_CONFIG},
        has_repository,
    ),
    failing_backup_fault(
        "repository-missing",
        "finds its repository unmounted",
        lambda victim: {"path": repository_path(victim)},
        has_repository,
    ),
    failing_backup_fault(
        "key-wrong",
        "gets the wrong key",
        lambda victim: {"path": victim.target.key, "text": INVALID_CONFIG},
        lambda target: target.job and target.key,
    ),
    failing_backup_fault(
        "bucket-key-wrong",
        "uses an unknown access key for its bucket",
        lambda victim: {"path": victim.target.bucket_key, "text": UNKNOWN_ACCESS_KEY},
        has_bucket,
    ),
    failing_backup_fault(
        "bucket-untrusted",
        "does not trust the certificate of its bucket",
        lambda victim: {
            "path": victim.target.bucket_authority,
            "text": tls_authority_of(victim.workspace).root_certificate(),
        },
        lambda target: target.bucket_authority,
    ),
    failing_backup_fault("bucket-unreachable", "cannot reach its bucket", lambda _: {"offline": True}, has_bucket),
    failing_backup_fault("bucket-missing", "does not find its bucket", with_missing_bucket, has_bucket),
    failing_backup_fault("bucket-empty", "finds no repository in its bucket", with_empty_bucket, has_bucket),
    Fault(
        "path-missing",
        "a backup on {node} includes a path that does not exist, and is then repeated",
        lambda victim: combine_requests(
            {"fault": "linger", "pause": RESTART_SECONDS}, backup_request(victim, {"fault": "job"})
        ),
        applies=lambda target: target.file_nodes,
        preparation=with_missing_path,
        needs_force="other backups of files from the same nodes can fail during the drill",
        only_this_service=True,
        fails_job=True,
        logs=lambda _: [MISSING_PATH],
        repeats_job=True,
        clients_continue=True,
        alerts=FAILURE_ALERTS,
    ),
    replace(
        full_disk_fault(
            "a backup on {node} finds a full disk, and is then repeated", fill_repository_request, has_repository
        ),
        fails_job=True,
        repeats_job=True,
        alerts=("DiskFull", *FAILURE_ALERTS),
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
