"""The restic repository. Each backup is one restic snapshot that contains one file."""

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
    parse,
    tags,
    unfinished_tags,
)
from cluster_node.backup.location import location
from cluster_node.backup.restic_errors import explain
from cluster_node.backup.settings import PROGRAM_DATA, Settings, held
from cluster_node.backup.streams import HashedReader, OutputReader
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.base.files import write_atomically

LOCK = "repository"
# This file holds the repository's id, and shows that a repository existed.
REPOSITORY_ID = f"{PROGRAM_DATA}/repository"
SUFFIXES = {"mariadb": "xbstream", "mysql": "tar"}  # file name suffix of a database copy, by engine
LOCKS_TAGS = (0, 17)  # since this version, restic locks the repository to change tags (restic pull request 4709)
LOCK_TIMEOUT = "6h"
MAX_IDS = 1000  # snapshot ids per restic command, because the system limits the size of all arguments
PIPE = 1 << 20  # size of the pipe to restic in bytes; the most that an unprivileged user may set (pipe(7))


class RepositoryError(RefusedError):
    """A failed restic command, or a damaged repository."""


class Repository:
    """The restic repository of this backup node."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.location = settings, location(settings)
        self.environment = {
            "PATH": os.environ.get("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"),
            "HOME": PROGRAM_DATA,
            "RESTIC_REPOSITORY": settings["store"],
            "RESTIC_PASSWORD_FILE": settings["key"],
            "RESTIC_CACHE_DIR": f"{PROGRAM_DATA}/cache",
            "RESTIC_COMPRESSION": settings["compression"],
            **self.location.environment,
        }

    def start(self, *words: str, **options: Any) -> "subprocess.Popen[bytes]":
        """Start restic. Raises RefusedError if the store does not answer or has no repository."""
        if words[0] != "init" and not self.exists:
            raise self.missing()
        command = ["restic", *self.location.options, *words]
        return subprocess.Popen(command, env=self.environment, stderr=subprocess.PIPE, **options)

    def run(self, *words: str) -> str:
        """Run restic and return its output. If it fails, raise RepositoryError with its last messages."""
        process = self.start(*words, stdout=subprocess.PIPE, stdin=subprocess.DEVNULL)
        output, errors = process.communicate()
        if process.returncode != 0:
            raise RepositoryError(explain(words[0], errors.decode(errors="replace")))
        return output.decode()

    @cached_property
    def lock_options(self) -> list[str]:
        """The options that make restic wait for its lock. Empty if the installed restic is older than 0.17."""
        match = re.search(r"restic (\d+)\.(\d+)", self.run("version"))
        new = match and (int(match[1]), int(match[2])) >= LOCKS_TAGS
        return ["--retry-lock", LOCK_TIMEOUT] if new else []

    @cached_property
    def exists(self) -> bool:
        """Whether there is a repository. The store is asked once."""
        return self.location.has_repository()

    def missing(self) -> RepositoryError:
        """Return the error for a missing repository."""
        existed = os.path.exists(REPOSITORY_ID)
        hint = f", where there was one: {self.location.if_missing}" if existed else ": cluster up creates it"
        return RepositoryError(f"there is no repository at {self.settings['store']}{hint}")

    def open(self) -> bool:
        """Check the key. Create the repository if it never existed, and return whether it was created."""
        created = not self.location.has_repository()
        if created:
            if os.path.exists(REPOSITORY_ID):
                raise self.missing()
            self.location.check_writable()
            self.run("init", "--repository-version", "2")
        write_atomically(REPOSITORY_ID, json.loads(self.run("cat", "config", "--no-lock"))["id"], 0o600)
        return created

    def snapshots(self) -> tuple[list[Backup], list[Snapshot]]:
        """Return all backups from old to new, and all other snapshots."""
        return parse(json.loads(self.run("snapshots", "--json", "--no-lock") or "[]") or [])

    def put(self, backup: Backup, chunks: Iterable[bytes | memoryview], run: str) -> Backup:
        """Store the data of a backup. Return it with its snapshot, sizes and digest.

        `run` is a random id of this attempt. The snapshot counts as a backup only after `commit`, because restic
        also stores streams that were interrupted.
        """
        self.location.check_writable()
        words = ["backup", "--json", "--stdin", "--stdin-filename", file_name(backup)]
        words += ["--host", self.settings["cluster"], *self.lock_options]
        words += [word for tag in unfinished_tags(backup, run) for word in ("--tag", tag)]
        with held(LOCK, shared=True):
            process = self.start(*words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pipesize=PIPE)
            output = OutputReader(process)
            digest, count = feed(process, chunks)
            if process.wait() != 0:
                raise RepositoryError(explain("backup", output.text("stderr")))
        summary = json.loads(output.text("stdout").strip().splitlines()[-1])
        stored = summary.get("data_added", 0)
        return replace(backup, snapshot=summary["snapshot_id"], bytes=count, digest=digest, stored=stored)

    def commit(self, backup: Backup) -> None:
        """Mark a backup as complete. Until then, restores ignore its snapshot."""
        self.tag([word for tag in tags(backup) for word in ("--set", tag)], [backup])

    def mark_proven(self, backups: Sequence[Backup]) -> None:
        """Record that a restore test of these backups succeeded."""
        if backups:  # without an id, restic would change all snapshots
            self.tag(["--add", PROVEN], backups)

    def tag(self, words: Sequence[str], backups: Iterable[Backup]) -> None:
        """Change the tags of backups. `words` are the options for `restic tag`."""
        # This lock keeps `prune` out. Taking restic's own lock instead would mean waiting for every running copy.
        with held(LOCK, shared=True):
            if self.lock_options:
                self.run("unlock")  # removes locks of killed processes
            self.run("tag", *(self.lock_options or ["--no-lock"]), *words, *(each.snapshot for each in backups))

    def forget(self, snapshots: Sequence[str]) -> None:
        """Remove snapshots. Do nothing if the repository is busy. The next `prune` deletes their data."""
        if snapshots:
            try:
                with held(LOCK, wait=False):
                    self.run("unlock")
                    for first in range(0, len(snapshots), MAX_IDS):
                        self.run("forget", *snapshots[first : first + MAX_IDS])
            except BusyError:
                return

    def kept(self, with_tags: Sequence[str], keep: Mapping[str, int]) -> set[str]:
        """Ask restic which of the snapshots with all of these tags the retention policy keeps. Return the ids."""
        chosen = [f"--keep-{name}={keep[name]}" for name in ("daily", "weekly", "monthly") if keep[name]]
        words = ["--group-by", "", "--tag", ",".join([COMPLETE, *with_tags]), "--keep-last=1", *chosen]
        output = self.run("forget", "--dry-run", "--no-lock", "--json", *words).strip()
        groups = json.loads(output.splitlines()[-1]) if output else []
        return {row["id"] for group in groups or [] for row in group["keep"] or []}

    def prune(self) -> None:
        """Delete data that no snapshot uses."""
        with held(LOCK):
            self.run("unlock")
            self.run("prune")

    def check(self) -> None:
        """Read and check all data. Raises RepositoryError if something is damaged."""
        with held(LOCK, shared=True):
            self.run("check", "--read-data", "--no-lock")

    @contextmanager
    def opened(self, backup: Backup) -> Iterator[HashedReader]:
        """Return the data of a backup as a stream.

        Raises RepositoryError at the end of the block if restic reports an error, or if the digest is wrong.
        """
        with held(LOCK, shared=True):
            words = ["dump", "--no-lock", backup.snapshot, f"/{file_name(backup)}"]
            process = self.start(*words, stdout=subprocess.PIPE)
            assert process.stdout
            output, stream = OutputReader(process, stdout=False), HashedReader(process.stdout)
            try:
                yield stream
                stream.read_rest()
            except BaseException:
                process.kill()
                if process.wait() not in (0, -9):
                    raise RepositoryError(f"{backup.id}: {explain('dump', output.text('stderr'))}") from None
                raise
            if process.wait() != 0:
                raise RepositoryError(f"{backup.id}: {explain('dump', output.text('stderr'))}")
            if stream.hash.hexdigest() != backup.digest:
                raise RepositoryError(f"{backup.id} was changed or is damaged: its digest differs")


def feed(process: "subprocess.Popen[bytes]", chunks: Iterable[bytes | memoryview]) -> tuple[str, int]:
    """Write chunks to a process. Return their digest and size. The process is killed if there is an error."""
    digest, count = hashlib.sha256(), 0
    assert process.stdin
    try:
        for chunk in chunks:
            process.stdin.write(chunk)
            digest.update(chunk)
            count += len(chunk)
        process.stdin.close()
    except BrokenPipeError:
        pass  # the process has exited; the caller reads the reason from its stderr
    except BaseException:
        process.kill()
        process.wait()
        raise
    return digest.hexdigest(), count


def file_name(backup: Backup) -> str:
    """Return the name of the file in the snapshot of a backup."""
    if backup.kind == CLUSTER:
        return "cluster.vault"
    if backup.kind == FILES:
        return f"{backup.files}.files.tar"
    suffix = {BINLOGS: "tar", RESTORED: "txt"}.get(backup.kind) or SUFFIXES[backup.engine]
    return f"{backup.database}.{backup.kind}.{suffix}"
