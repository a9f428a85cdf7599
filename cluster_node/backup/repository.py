"""Read and write the restic repository. Each backup is one restic snapshot that contains one file."""

import hashlib
import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import cached_property
from typing import Any

from cluster_node.backup.backup import (
    BINLOGS,
    CLUSTER,
    COMPLETE,
    FILES,
    PROVEN,
    RESTORED,
    Backup,
    Snapshot,
    backup_tags,
    parse_snapshots,
    unfinished_tags,
)
from cluster_node.backup.location import get_location
from cluster_node.backup.restic_errors import explain_error
from cluster_node.backup.settings import DATA_DIR, Settings, hold_lock
from cluster_node.backup.streams import HashingReader, OutputReader
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.base.files import write_atomically

LOCK = "repository"
# This file holds the repository's id. If the file exists, a missing repository is an error and is not recreated.
REPOSITORY_ID_FILE = f"{DATA_DIR}/repository"
SUFFIXES = {"mariadb": "xbstream", "mysql": "tar"}  # file name suffix of a database copy, by engine
# From this version on, restic locks the repository to change tags (restic pull request 4709).
TAG_LOCK_VERSION = (0, 17)
LOCK_TIMEOUT = "6h"
MAX_IDS = 1000  # snapshot ids per restic command, because the system limits the size of all arguments
PIPE_SIZE = 1 << 20  # size of the pipe to restic; this is the maximum for an unprivileged user (pipe(7))


class RepositoryError(RefusedError):
    """A failed restic command, or a damaged repository."""


class Repository:
    """The restic repository of this backup node."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.location = settings, get_location(settings)
        self.environment = {
            "PATH": os.environ.get("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"),
            "HOME": DATA_DIR,
            "RESTIC_REPOSITORY": settings["store"],
            "RESTIC_PASSWORD_FILE": settings["key"],
            "RESTIC_CACHE_DIR": f"{DATA_DIR}/cache",
            "RESTIC_COMPRESSION": settings["compression"],
            **self.location.environment,
        }

    def start(self, *args: str, **options: Any) -> "subprocess.Popen[bytes]":
        """Start restic. Raises RefusedError if the store does not respond or has no repository."""
        if args[0] != "init" and not self.exists:
            raise self.missing_error()
        command = ["restic", *self.location.options, *args]
        return subprocess.Popen(command, env=self.environment, stderr=subprocess.PIPE, **options)

    def run(self, *args: str) -> str:
        """Run restic and return its output. If it fails, raise RepositoryError with its last messages."""
        process = self.start(*args, stdout=subprocess.PIPE, stdin=subprocess.DEVNULL)
        output, errors = process.communicate()
        if process.returncode != 0:
            raise RepositoryError(explain_error(args[0], errors.decode(errors="replace")))
        return output.decode(errors="replace")

    @cached_property
    def lock_options(self) -> list[str]:
        """The options that make restic wait for its lock. Empty if the installed restic is older than 0.17."""
        match = re.search(r"restic (\d+)\.(\d+)", self.run("version"))
        locks_for_tags = match and (int(match[1]), int(match[2])) >= TAG_LOCK_VERSION
        return ["--retry-lock", LOCK_TIMEOUT] if locks_for_tags else []

    @cached_property
    def exists(self) -> bool:
        """Whether there is a repository. The store is queried only once."""
        return self.location.has_repository()

    def missing_error(self) -> RepositoryError:
        """Return the error for a missing repository."""
        existed = os.path.exists(REPOSITORY_ID_FILE)
        hint = f", but one existed: {self.location.missing_hint}" if existed else ": `cluster up` creates it"
        return RepositoryError(f"there is no repository at {self.settings['store']}{hint}")

    def open(self) -> bool:
        """Check the repository's key. Create the repository if it never existed. Return True if it was created."""
        created = not self.location.has_repository()
        if created:
            if os.path.exists(REPOSITORY_ID_FILE):
                raise self.missing_error()
            self.location.check_writable()
            self.run("init", "--repository-version", "2")
        write_atomically(REPOSITORY_ID_FILE, json.loads(self.run("cat", "config", "--no-lock"))["id"], 0o600)
        return created

    def snapshots(self) -> tuple[list[Backup], list[Snapshot]]:
        """Return all backups (oldest first), and all other snapshots."""
        return parse_snapshots(json.loads(self.run("snapshots", "--json", "--no-lock") or "[]") or [])

    def put(self, backup: Backup, chunks: Iterable[bytes | memoryview], run_id: str) -> Backup:
        """Store a backup's data. Return the backup with its snapshot id, sizes and digest filled in.

        `run_id` is a random id of this attempt. restic creates a snapshot even if the stream was interrupted, so
        the snapshot counts as a backup only after `commit` is called.
        """
        self.location.check_writable()
        args = ["backup", "--json", "--stdin", "--stdin-filename", file_name(backup)]
        args += ["--host", self.settings["cluster"], *self.lock_options]
        args += [arg for tag in unfinished_tags(backup, run_id) for arg in ("--tag", tag)]
        with hold_lock(LOCK, shared=True):
            process = self.start(*args, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pipesize=PIPE_SIZE)
            output = OutputReader(process)
            digest, size = write_chunks(process, chunks)
            if process.wait() != 0:
                raise RepositoryError(explain_error("backup", output.text("stderr")))
        summary = json.loads(output.text("stdout").strip().splitlines()[-1])
        stored = summary.get("data_added", 0)
        return replace(backup, snapshot=summary["snapshot_id"], bytes=size, digest=digest, stored=stored)

    def commit(self, backup: Backup) -> None:
        """Mark a backup as complete. Until then, restores ignore its snapshot."""
        self.tag([arg for tag in backup_tags(backup) for arg in ("--set", tag)], [backup])

    def mark_proven(self, backups: Sequence[Backup]) -> None:
        """Record that a restore test of these backups succeeded."""
        if backups:  # without an id, restic would change all snapshots
            self.tag(["--add", PROVEN], backups)

    def tag(self, args: Sequence[str], backups: Iterable[Backup]) -> None:
        """Change the tags of backups. `args` are the options for `restic tag`."""
        # Keep `prune` from running meanwhile. This program's shared lock is used for that, because taking restic's
        # own lock would mean waiting for every running backup.
        with hold_lock(LOCK, shared=True):
            if self.lock_options:
                self.run("unlock")  # removes locks of killed processes
            self.run("tag", *(self.lock_options or ["--no-lock"]), *args, *(backup.snapshot for backup in backups))

    def forget(self, snapshots: Sequence[str]) -> bool:
        """Remove snapshots, or return False if the repository is busy. The next `prune` deletes their data."""
        if snapshots:
            try:
                with hold_lock(LOCK, wait=False):
                    self.run("unlock")
                    for first in range(0, len(snapshots), MAX_IDS):
                        self.run("forget", *snapshots[first : first + MAX_IDS])
            except BusyError:
                return False
        return True

    def snapshots_to_keep(self, with_tags: Sequence[str], policy: Mapping[str, int]) -> set[str]:
        """Return the ids of the snapshots that the retention policy keeps. Nothing is deleted.

        Only the snapshots that have all the tags in `with_tags` are considered.
        """
        keep_options = [f"--keep-{name}={policy[name]}" for name in ("daily", "weekly", "monthly") if policy[name]]
        args = ["--group-by", "", "--tag", ",".join([COMPLETE, *with_tags]), "--keep-last=1", *keep_options]
        output = self.run("forget", "--dry-run", "--no-lock", "--json", *args).strip()
        groups = json.loads(output.splitlines()[-1]) if output else []
        return {row["id"] for group in groups or [] for row in group["keep"] or []}

    def prune(self) -> None:
        """Delete data that no snapshot uses."""
        with hold_lock(LOCK):
            self.run("unlock")
            self.run("prune")

    def check(self) -> None:
        """Read and check all data. Raises RepositoryError if something is damaged."""
        with hold_lock(LOCK, shared=True):
            self.run("check", "--read-data", "--no-lock")

    @contextmanager
    def open_backup(self, backup: Backup) -> Iterator[HashingReader]:
        """Return the data of a backup as a stream.

        Raises RepositoryError at the end of the block if restic reports an error, or if the digest is wrong.
        """
        with hold_lock(LOCK, shared=True):
            args = ["dump", "--no-lock", backup.snapshot, f"/{file_name(backup)}"]
            process = self.start(*args, stdout=subprocess.PIPE)
            assert process.stdout
            output, stream = OutputReader(process, stdout=False), HashingReader(process.stdout)
            try:
                yield stream
                stream.read_rest()
            except BaseException:
                process.kill()
                if process.wait() not in (0, -9):
                    raise RepositoryError(f"{backup.id}: {explain_error('dump', output.text('stderr'))}") from None
                raise
            if process.wait() != 0:
                raise RepositoryError(f"{backup.id}: {explain_error('dump', output.text('stderr'))}")
            if stream.hash.hexdigest() != backup.digest:
                raise RepositoryError(f"{backup.id} was changed or is damaged: its digest differs")


def write_chunks(process: "subprocess.Popen[bytes]", chunks: Iterable[bytes | memoryview]) -> tuple[str, int]:
    """Write chunks to a process, and return their digest and size. On an error, kill the process."""
    digest, size = hashlib.sha256(), 0
    assert process.stdin
    try:
        for chunk in chunks:
            process.stdin.write(chunk)
            digest.update(chunk)
            size += len(chunk)
        process.stdin.close()
    except BrokenPipeError:
        pass  # the process has exited; the caller reads the reason from its stderr
    except BaseException:
        process.kill()
        process.wait()
        raise
    return digest.hexdigest(), size


def file_name(backup: Backup) -> str:
    """Return the name of the single file in a backup's snapshot."""
    if backup.kind == CLUSTER:
        return "cluster.vault"
    if backup.kind == FILES:
        return f"{backup.files}.files.tar"
    suffix = {BINLOGS: "tar", RESTORED: "txt"}.get(backup.kind) or SUFFIXES[backup.engine]
    return f"{backup.database}.{backup.kind}.{suffix}"
