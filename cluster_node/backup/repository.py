"""Read and write the restic repository. Each backup is one restic snapshot that contains one file."""

import hashlib
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import cached_property
from typing import Any

from cluster_node.backup.backup import (
    BINLOGS,
    CLUSTER,
    COMPLETE,
    DATA_PREFIX,
    FILES,
    PROVEN,
    RESTORED,
    Backup,
    Snapshot,
    backup_tags,
    owner_tags,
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
# A change of tags replaces a snapshot's file. `restic check` would report the missing file as damage.
TAGS_LOCK = "repository-tags"
ID_LENGTH = 64
# This file holds the repository's id. If the file exists, a missing repository is an error and is not recreated.
REPOSITORY_ID_FILE = f"{DATA_DIR}/repository"
SUFFIXES = {"mariadb": "xbstream", "mysql": "tar"}  # file name suffix of a database copy, by engine
# From this version on, restic locks the repository to change tags (restic pull request 4709).
TAG_LOCK_VERSION = (0, 17)
LOCK_TIMEOUT = "6h"
RECORD_FILE = "record.txt"
MAX_IDS = 1000  # snapshot ids per restic command, because the system limits the size of all arguments
PIPE_SIZE = 1 << 20  # size of the pipe to restic; this is the maximum for an unprivileged user (pipe(7))


class RepositoryError(RefusedError):
    """A failed restic command, or a damaged repository."""


class LockedError(RepositoryError):
    """Another restic process holds a lock that conflicts with a command."""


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
            error_class = LockedError if b"repository is already locked" in errors else RepositoryError
            raise error_class(explain_error(args[0], errors.decode(errors="replace")))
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
        return replace(backup, **self.store(file_name(backup), chunks, unfinished_tags(backup, run_id)))

    def store(
        self, name: str, chunks: Iterable[bytes | memoryview], tags: Sequence[str], *options: str
    ) -> dict[str, Any]:
        """Store one file in a new snapshot. Return the fields `snapshot`, `bytes`, `digest` and `stored`."""
        self.location.check_writable()
        args = ["backup", "--json", "--stdin", "--stdin-filename", name, *options]
        args += ["--host", self.settings["cluster"], *self.lock_options]
        args += [arg for tag in tags for arg in ("--tag", tag)]
        with hold_lock(LOCK, shared=True):
            process = self.start(*args, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pipesize=PIPE_SIZE)
            output = OutputReader(process)
            digest, size = write_chunks(process, chunks)
            if process.wait() != 0:
                raise RepositoryError(explain_error("backup", output.text("stderr")))
        summary = json.loads(output.text("stdout").strip().splitlines()[-1])
        stored = summary.get("data_added", 0)
        return {"snapshot": summary["snapshot_id"], "bytes": size, "digest": digest, "stored": stored}

    def commit(self, backup: Backup) -> None:
        """Mark a backup as complete. Until then, restores ignore its snapshot."""
        tags = backup_tags(backup)
        if not self.change_tags(backup, "--set", tags):
            self.put_record(backup, tags)

    def mark_proven(self, backups: Sequence[Backup]) -> None:
        """Record that a restore test of these backups succeeded."""
        for backup in backups:
            # A change of tags gives a snapshot a new id, which its records would not know.
            if backup.records or not self.change_tags(backup, "--add", [PROVEN]):
                self.put_record(backup, [PROVEN, *owner_tags(backup)])

    def change_tags(self, backup: Backup, option: str, tags: Sequence[str]) -> bool:
        """Run `restic tag` with an option for each tag. Return False if a backup or a check prevents that."""
        args = [arg for tag in tags for arg in (option, tag)]
        with hold_lock(LOCK, shared=True):  # keeps `prune` from running meanwhile
            if self.lock_options:
                self.run("unlock")  # removes locks of killed processes
            try:
                with hold_lock(TAGS_LOCK, shared=True, wait=False):
                    self.run("tag", *([] if self.lock_options else ["--no-lock"]), *args, backup.snapshot)
            except (BusyError, LockedError):
                return False
        return True

    def put_record(self, backup: Backup, tags: Sequence[str]) -> None:
        """Store tags for a backup in a record (see backup.py). It gets the backup's time, for the retention."""
        started = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(backup.at))
        snapshot = self.full_id(backup.snapshot)
        text = f"The data of {backup.id} is in the snapshot {snapshot}.\n"
        self.store(RECORD_FILE, [text.encode()], [DATA_PREFIX + snapshot, *tags], "--time", started)

    def full_id(self, snapshot: str) -> str:
        """Return the whole id of a snapshot. restic 0.14 reports only the start of a new snapshot's id."""
        if len(snapshot) == ID_LENGTH:
            return snapshot
        rows = json.loads(self.run("snapshots", "--json", "--no-lock", snapshot) or "[]") or []
        if len(rows) != 1:
            raise RepositoryError(f"restic does not find the snapshot {snapshot}, which it has just stored")
        return str(rows[0]["id"])

    def forget(self, snapshots: Sequence[str]) -> None:
        """Remove leftovers, unless the repository is busy. The next `prune` deletes their data."""
        if snapshots:
            try:
                with hold_lock(LOCK, wait=False):
                    self.remove_snapshots(snapshots)
            except BusyError:
                print(f"the repository is busy; a later run removes {len(snapshots)} snapshots", file=sys.stderr)

    def delete(self, select: Callable[[], list[Backup]]) -> list[Backup]:
        """Delete the backups that `select` returns, with their data, and return them. Wait for running jobs."""
        if not select():
            return []
        print("expired backups are deleted as soon as no other job uses the repository", file=sys.stderr)
        with hold_lock(LOCK):
            backups = select()  # the jobs that ran meanwhile may have changed the selection, or its ids
            self.remove_snapshots([snapshot for backup in backups for snapshot in backup.snapshots])
            self.run("prune")
        return backups

    def remove_snapshots(self, snapshots: Sequence[str]) -> None:
        """Run `restic forget`. The caller holds the exclusive lock."""
        self.run("unlock")
        for first in range(0, len(snapshots), MAX_IDS):
            self.run("forget", *snapshots[first : first + MAX_IDS])

    def snapshots_to_keep(self, with_tags: Sequence[str], policy: Mapping[str, int]) -> set[str]:
        """Return the ids of the snapshots that the retention policy keeps. Nothing is deleted.

        Only the snapshots that have all the tags in `with_tags` are considered.
        """
        keep_options = [f"--keep-{name}={policy[name]}" for name in ("daily", "weekly", "monthly") if policy[name]]
        args = ["--group-by", "", "--tag", ",".join([COMPLETE, *with_tags]), "--keep-last=1", *keep_options]
        output = self.run("forget", "--dry-run", "--no-lock", "--json", *args).strip()
        groups = json.loads(output.splitlines()[-1]) if output else []
        return {row["id"] for group in groups or [] for row in group["keep"] or []}

    def check(self) -> None:
        """Read and check all data. Raises RepositoryError if something is damaged."""
        with hold_lock(LOCK, shared=True), hold_lock(TAGS_LOCK):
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
        return f"{backup.files}.{'changes' if backup.base else 'files'}.tar"
    suffix = {BINLOGS: "tar", RESTORED: "txt"}.get(backup.kind) or SUFFIXES[backup.engine]
    return f"{backup.database}.{backup.kind}.{suffix}"
