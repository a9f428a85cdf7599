"""Read the repository of a backup node, or its copy, with restic: in a directory, over SFTP, or in a bucket."""

import base64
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
from cluster_cli.operations.backups.own_files import decrypted
from cluster_cli.operations.backups.recovery_sheet import OWN_FILES_KEY, Keys
from cluster_cli.topology.backup import OWN_FILES

SFTP = "sftp:"
META = "meta:"
# The parts of a repository to copy. `locks` is left out, because its locks could be stale.
PARTS = ("config", "keys", "snapshots", "index", "data")
READ_ONLY = ("--no-lock", "--no-cache", "--password-file", "/dev/stdin")
LIST_SECONDS = 600.0
WRONG_KEY = ("wrong password", "no key found")  # restic's errors for a wrong key
CHECK_CONNECTION = "check that the store exists and is reachable from here"
HINTS = {
    "signature": "compare each character of the secret access key with the sheet",
    "Access Key": "compare each character of the access key id with the sheet",
    "Access Denied": "the access key is rejected, or has no read permission: compare it with the sheet",
    "does not exist": "compare the bucket and the path with the sheet",
    "x509": "use the sheet as a file, which has the store's CA certificate, or let this machine trust it",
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


def fetch_source(store: str, copy_folder: Path, access: s3.Credentials | None = None) -> Source:
    """Return a location from which restic can read a repository. Raises ClusterError if there is no repository.

    Args:
        store: A path, or "sftp:USER@HOST:PATH".
        copy_folder: The directory to which a repository on an SFTP server is copied first. An interrupted copy is
            resumed.
        access: The credentials for a repository in a bucket. If they are given, `store` is ignored.
    """
    if access:
        return access
    if store.startswith(SFTP):
        host, _, path = store.removeprefix(SFTP).partition(":")
        if not host or not path or host.startswith("-"):
            raise ClusterError(
                f"{store} is not a store", hint="use a value such as sftp:user@host:/srv/copy", code=Exit.USAGE
            )
        folder = copy_folder
        copy_over_sftp(host, path, folder)
    else:
        folder = Path(store)
    missing = [part for part in PARTS if not (folder / part).exists()]
    if missing:
        raise ClusterError(
            "there is no repository",
            where=store,
            why=f"it has no {', '.join(missing)}",
            hint="name the directory with config, keys, snapshots, index and data; check that it is mounted",
            code=Exit.USAGE,
        )
    return folder


def copy_over_sftp(host: str, path: str, folder: Path) -> None:
    """Copy a directory from a host with sftp(1). The option -a resumes partial files."""
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    lines = "".join(f"get -a -R {json.dumps(f'{path}/{part}')} {json.dumps(str(folder))}\n" for part in PARTS)
    done = subprocess.run(
        ["sftp", "-q", "-o", "BatchMode=yes", "-b", "-", host],
        input=lines,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        raise ClusterError(
            "the store cannot be fetched",
            where=f"{host}:{path}",
            why=done.stderr.strip().split("\n")[-1],
            hint=f"first check the connection: sftp {host}",
        )


def restic(source: Source, key: str, *words: str) -> "subprocess.CompletedProcess[bytes]":
    """Run restic on a repository in read-only mode. The key is passed on standard input.

    Raises ClusterError if restic is missing, or if it times out.
    """
    if not shutil.which("restic"):
        raise ClusterError(
            "restic is not installed", why="it is needed to read the repository", hint="apt-get install restic"
        )
    local_options = nullcontext(s3.ResticOptions((), os.environ))
    with s3.restic_options(source) if isinstance(source, s3.Credentials) else local_options as options:
        try:
            return subprocess.run(
                ["restic", "--repo", location(source), *options.words, *READ_ONLY, *words],
                input=f"{key}\n".encode(),
                capture_output=True,
                timeout=LIST_SECONDS,
                check=False,
                env=options.environment,
                pass_fds=options.files,
            )
        except subprocess.TimeoutExpired:
            why = f"restic did not end within {LIST_SECONDS:.0f} s"
            raise ClusterError(UNREADABLE, where=location(source), why=why, hint=CHECK_CONNECTION) from None


def location(source: Source) -> str:
    """Return the location of a repository in restic's format."""
    return source.repository if isinstance(source, s3.Credentials) else str(source)


def restic_error(done: "subprocess.CompletedProcess[bytes]") -> str:
    """Return restic's error on one line."""
    lines = done.stderr.decode(errors="replace").strip().split("\n")
    return next((line for line in lines if line.startswith("Fatal: ")), lines[-1]).removeprefix("Fatal: ")


def read(source: Source, keys: Keys) -> Store:
    """Open a repository with the keys of a sheet. Raises ClusterError if it is invalid, or if no key fits."""
    error = ""
    for node, key in keys.items():
        if node == OWN_FILES_KEY:
            continue
        done = restic(source, key, "snapshots", "--json")
        if done.returncode == 0:
            bundle = newest_bundle(source, key, keys[OWN_FILES_KEY], json.loads(done.stdout or b"[]") or [])
            return Store(source, node, bundle)
        error = restic_error(done)
        refuse_unreadable_bucket(source, error)
    raise ClusterError(
        "no key of the sheet opens the repository",
        where=location(source),
        why=error,
        hint="check that it is a copy of the repository of a backup node in the sheet",
    )


def refuse_unreadable_bucket(source: Source, error: str) -> None:
    """Raise ClusterError if restic's `error` is about access to the bucket, not about a wrong repository key."""
    if isinstance(source, s3.Credentials) and not any(words in error for words in WRONG_KEY):
        hint = next((hint for words, hint in HINTS.items() if words in error), "")
        raise ClusterError(UNREADABLE, where=location(source), why=error, hint=hint)


def newest_bundle(source: Source, key: str, recovery: str, snapshots: list[Mapping[str, Any]]) -> Bundle:
    """Return the newest complete version of the cluster's own files."""
    complete = [row for row in snapshots if {"whole", f"kind:{OWN_FILES}"} <= set(row.get("tags") or ())]
    versions = sorted(
        ((snapshot_metadata(row), row["id"]) for row in complete), key=lambda version: float(version[0]["at"])
    )
    if not versions:
        raise ClusterError(
            "the cluster's own files are not in this repository",
            where=location(source),
            why="it was created before these files were included in backups, or its copy is incomplete",
            hint="use another copy, or restore the databases manually, as described in the sheet",
        )
    meta, snapshot = versions[-1]
    done = restic(source, key, "dump", snapshot, f"/{OWN_FILES}.vault")
    if done.returncode != 0:
        what, hint = "the cluster's own files cannot be read", "use another copy of the repository"
        raise ClusterError(what, where=meta["id"], why=restic_error(done), hint=hint)
    return decrypted(done.stdout, recovery, meta["plain"], meta["id"])


def snapshot_metadata(row: Mapping[str, Any]) -> dict[str, Any]:
    """Return the metadata in the tags of a snapshot (cluster_node/backup/backup.py)."""
    packed = next(tag.removeprefix(META) for tag in row["tags"] if tag.startswith(META))
    metadata: dict[str, Any] = json.loads(base64.urlsafe_b64decode(packed))
    return metadata
