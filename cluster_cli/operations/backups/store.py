"""Read a backup node's repository, or a copy of it, with restic.

The repository can be in a local directory, on an SFTP server, or in an S3 bucket.
"""

import json
import os
import shutil
import subprocess
from collections.abc import Mapping
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.backups import s3
from cluster_cli.operations.backups.bundle import Bundle
from cluster_cli.operations.backups.own_files import decrypt_bundle
from cluster_cli.operations.backups.recovery_sheet import OWN_FILES_KEY, Keys
from cluster_cli.platforms import install_hint
from cluster_cli.topology.backup import OWN_FILES
from cluster_node.backup.backup import CLUSTER, parse_snapshots

SFTP_PREFIX = "sftp:"
# The files and directories of a repository to copy. The directory `locks` is left out, because it could contain
# stale locks.
REPOSITORY_PARTS = ("config", "keys", "snapshots", "index", "data")
READ_ONLY_OPTIONS = ("--no-lock", "--no-cache", "--password-file", "/dev/stdin")
LIST_SECONDS = 600.0
WRONG_KEY_ERRORS = ("wrong password", "no key found")  # restic's errors for a wrong key
CHECK_CONNECTION = "check that the store exists and is reachable from here"
HINTS = {
    "signature": "compare each character of the secret access key with the sheet",
    "Access Key": "compare each character of the access key id with the sheet",
    "Access Denied": "the access key was rejected, or has no read permission; compare it with the sheet",
    "does not exist": "compare the bucket and the path with the sheet",
    "x509": "pass the sheet as a file (it has the store's CA certificate), or make this machine trust the CA",
    "request time": "set this machine's clock",
    "dial tcp": CHECK_CONNECTION,
    "timeout": CHECK_CONNECTION,
}
UNREADABLE = "the repository cannot be read"
Source = Path | s3.Credentials  # a directory, or a bucket


@dataclass(frozen=True)
class Store:
    """A backup repository that has been opened.

    Attributes:
        source: The location from which the repository is read.
        node: The backup node to which the repository belongs.
        bundle: The newest version of the cluster's own files (topology, secrets and keys) in the repository.
    """

    source: Source
    node: str
    bundle: Bundle


def fetch_source(store: str, copy_folder: Path, credentials: s3.Credentials | None = None) -> Source:
    """Return a location from which restic can read a repository. Raises ClusterError if there is no repository.

    Args:
        store: A path, or "sftp:USER@HOST:PATH".
        copy_folder: The directory to which a repository on an SFTP server is copied first. An interrupted copy is
            resumed.
        credentials: The credentials for a repository in a bucket. If they are given, `store` is ignored.
    """
    if credentials:
        return credentials
    if store.startswith(SFTP_PREFIX):
        host, _, path = store.removeprefix(SFTP_PREFIX).partition(":")
        if not host or not path or host.startswith("-"):
            raise ClusterError(
                f"{store} is not a store", hint="use a value such as sftp:user@host:/srv/copy", code=Exit.USAGE
            )
        folder = copy_folder
        copy_over_sftp(host, path, folder)
    else:
        folder = Path(store)
    missing = [part for part in REPOSITORY_PARTS if not (folder / part).exists()]
    if missing:
        raise ClusterError(
            "there is no repository",
            where=store,
            why=f"these parts are missing: {', '.join(missing)}",
            hint="name the directory that has config, keys, snapshots, index and data; check that it is mounted",
            code=Exit.USAGE,
        )
    return folder


def copy_over_sftp(host: str, path: str, folder: Path) -> None:
    """Copy a directory from a host with sftp(1). The option -a resumes partial files."""
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    lines = "".join(
        f"get -a -R {json.dumps(f'{path}/{part}')} {json.dumps(str(folder))}\n" for part in REPOSITORY_PARTS
    )
    process = subprocess.run(
        ["sftp", "-q", "-o", "BatchMode=yes", "-b", "-", host],
        input=lines,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if process.returncode != 0:
        raise ClusterError(
            "the store cannot be fetched",
            where=f"{host}:{path}",
            why=process.stderr.strip().split("\n")[-1],
            hint=f"first check the connection: sftp {host}",
        )


def run_restic(source: Source, key: str, *args: str) -> "subprocess.CompletedProcess[bytes]":
    """Run restic on a repository in read-only mode. The key is passed on standard input.

    Raises ClusterError if restic is not installed, or if it times out.
    """
    if not shutil.which("restic"):
        raise ClusterError(
            "restic is not installed", why="it is needed to read the repository", hint=install_hint("restic")
        )
    local_options = nullcontext(s3.ResticOptions((), os.environ))
    with s3.restic_options(source) if isinstance(source, s3.Credentials) else local_options as options:
        try:
            return subprocess.run(
                ["restic", "--repo", repository_location(source), *options.args, *READ_ONLY_OPTIONS, *args],
                input=f"{key}\n".encode(),
                capture_output=True,
                timeout=LIST_SECONDS,
                check=False,
                env=options.environment,
                pass_fds=options.files,
            )
        except subprocess.TimeoutExpired:
            reason = f"restic did not finish within {LIST_SECONDS:.0f} s"
            raise ClusterError(
                UNREADABLE, where=repository_location(source), why=reason, hint=CHECK_CONNECTION
            ) from None


def repository_location(source: Source) -> str:
    """Return the location of a repository in restic's format."""
    return source.repository if isinstance(source, s3.Credentials) else str(source)


def restic_error(process: "subprocess.CompletedProcess[bytes]") -> str:
    """Return restic's error on one line."""
    lines = process.stderr.decode(errors="replace").strip().split("\n")
    return next((line for line in lines if line.startswith("Fatal: ")), lines[-1]).removeprefix("Fatal: ")


def open_repository(source: Source, keys: Keys) -> Store:
    """Open a repository with the keys from a recovery sheet.

    Raises ClusterError if the repository is invalid, or if none of the keys opens it.
    """
    error = ""
    for node, key in keys.items():
        if node == OWN_FILES_KEY:
            continue
        process = run_restic(source, key, "snapshots", "--json")
        if process.returncode == 0:
            bundle = newest_bundle(source, key, keys[OWN_FILES_KEY], json.loads(process.stdout or b"[]") or [])
            return Store(source, node, bundle)
        error = restic_error(process)
        refuse_unreadable_bucket(source, error)
    raise ClusterError(
        "no key on the sheet opens the repository",
        where=repository_location(source),
        why=error,
        hint="check that it is a copy of a repository that is listed on the sheet",
    )


def refuse_unreadable_bucket(source: Source, error: str) -> None:
    """Raise ClusterError if restic's `error` is about access to the bucket, not about a wrong repository key."""
    if isinstance(source, s3.Credentials) and not any(text in error for text in WRONG_KEY_ERRORS):
        hint = next((hint for text, hint in HINTS.items() if text in error), "")
        raise ClusterError(UNREADABLE, where=repository_location(source), why=error, hint=hint)


def newest_bundle(source: Source, key: str, recovery: str, snapshots: list[Mapping[str, Any]]) -> Bundle:
    """Return the newest complete backup of the cluster's own files (topology, secrets and keys)."""
    versions = [backup for backup in parse_snapshots(snapshots)[0] if backup.kind == CLUSTER]
    if not versions:
        raise ClusterError(
            "the cluster's own files are not in this repository",
            where=repository_location(source),
            why="the repository is from before these files were included in backups, or this copy is incomplete",
            hint="use another copy, or restore the databases manually, as described on the recovery sheet",
        )
    newest = versions[-1]
    process = run_restic(source, key, "dump", newest.snapshot, f"/{OWN_FILES}.vault")
    if process.returncode != 0:
        message, hint = "the cluster's own files cannot be read", "use another copy of the repository"
        raise ClusterError(message, where=newest.id, why=restic_error(process), hint=hint)
    return decrypt_bundle(process.stdout, recovery, newest.plain, newest.id)
