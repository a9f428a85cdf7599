"""List and archive what a file set or a store consists of: local files, or the objects of a service."""

import hashlib
import json
import os
import re
import stat
import subprocess
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from tempfile import TemporaryFile
from typing import IO, Protocol

from cluster_node.backup_files import patterns, prometheus
from cluster_node.base import snapshots
from cluster_node.base.commands import stop_process
from cluster_node.base.errors import RefusedError
from cluster_node.base.object_store import Entry
from cluster_node.base.tar_members import CHUNK_SIZE, DamagedArchiveError, Member, members

TEMP_DIR = "/var/tmp"  # private to this service; systemd deletes it when the service stops
# With these options, the same files always give the same archive. Owners are stored as numbers, because another
# node may not know their names.
TAR_COMMAND = [
    "tar", "--create", "--format=posix",
    "--pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime",
    "--numeric-owner", "--xattrs", "--acls", "--sparse", "--blocking-factor=256",
    "--warning=no-file-changed", "--warning=no-file-removed", "--warning=no-file-ignored",
    "--file=-", "--null",
]  # fmt: skip
# tar reports these for a file that is deleted, replaced or cut while the backup runs, which is normal here.
HARMLESS = re.compile(
    r"(No such file or directory|Not a directory|Stale file handle|padding with zeros|previous errors)$"
)
STOP_SECONDS = 60


class Tree(Protocol):
    """Named entries. The names are those in the archive.

    Attributes:
        size: The bytes of all entries, after `versions` was called.
    """

    size: int

    def versions(self) -> dict[str, str]:
        """Return, for each entry, a text that changes whenever the entry changes. Raises RefusedError."""

    def members(self, names: Sequence[str]) -> Iterator[Member]:
        """Yield those of the entries that still exist, in the given order. Raises RefusedError."""


class Files:
    """Local paths with all that is below them, as far as it is in the same file system.

    Args:
        view: A directory that has the content of the only path, and is read instead of it.

    Attributes:
        mounts: The directories whose content was left out, because it is in another file system.
    """

    def __init__(self, paths: Sequence[str], excludes: Sequence[str] = (), view: str = "") -> None:
        self.paths, self.excludes, self.view = paths, excludes, view
        self.size, self.mounts = 0, list[str]()
        self.compaction_state = prometheus.compaction_state(paths)

    def versions(self) -> dict[str, str]:
        """Return the size and the times of each file. Every change of a file sets its ctime."""
        versions, links = {}, defaultdict(list)
        for path, status in self.walk():
            versions[path[1:]] = f"{status.st_size:x} {status.st_mtime_ns:x} {status.st_ctime_ns:x}"
            if not stat.S_ISDIR(status.st_mode):
                self.size += min(status.st_size, status.st_blocks * 512) if status.st_blocks else status.st_size
                if status.st_nlink > 1:
                    links[status.st_dev, status.st_ino].append(path[1:])
        for names in links.values():  # tar stores one as the file and the others as links, so they change together
            digest = hashlib.sha256(os.fsencode("\0".join(sorted(names)))).hexdigest()[:16]
            versions.update({name: f"{versions[name]} {digest}" for name in names})
        return versions

    def walk(self) -> Iterator[tuple[str, os.stat_result]]:
        """Yield each path with its status."""
        pending: list[tuple[str, str, int | None]] = [(path, self.view or path, None) for path in self.paths]
        while pending:
            path, source, device = pending.pop()
            try:
                status = os.lstat(source)
                is_directory, is_mount = stat.S_ISDIR(status.st_mode), device not in (None, status.st_dev)
                names = os.listdir(source) if is_directory and not is_mount else ()
            except OSError as error:
                if device is not None and HARMLESS.search(error.strerror or ""):
                    continue
                raise RefusedError(f"{path} cannot be read: {error.strerror}") from error
            if is_directory and is_mount:
                self.mounts.append(path)
            pending += [(f"{path}/{n}", f"{source}/{n}", status.st_dev) for n in names if self.includes(path, n)]
            if not stat.S_ISSOCK(status.st_mode):
                yield path, status

    def includes(self, folder: str, name: str) -> bool:
        """Return whether an entry of a directory is backed up."""
        excluded = self.excludes and patterns.is_excluded(f"{folder}/{name}", self.excludes)
        return name != patterns.WORK_FOLDER and not excluded

    def members(self, names: Sequence[str]) -> Iterator[Member]:
        """Yield the files as tar reads them."""
        options = ["--directory=/"]
        if self.view:
            root = self.paths[0][1:]
            names = ["." + name.removeprefix(root) for name in names]
            escaped = re.sub(r"[\\&,]", r"\\\g<0>", root)
            options = [f"--directory={self.view}", rf"--transform=s,^\.,{escaped},S"]
        yield from tar_members(["--no-recursion", *options], names)
        if prometheus.compaction_state(self.paths) != self.compaction_state:
            raise RefusedError(f"Prometheus compacted a database in {' '.join(self.paths)} while it was read")


class Objects:
    """The objects that a program provides (see base/objects.py), while that program runs.

    Attributes:
        entries: The entries, by their names in the archive.
    """

    def __init__(self, sender: "Sender") -> None:
        self.sender, self.entries = sender, dict[str, Entry]()
        while (line := sender.output.readline()) != b"\n":
            if not line.endswith(b"\n"):
                sender.finish("the list of objects ends early")
            name, *fields = json.loads(line)
            self.entries[name] = Entry(*fields)
        self.size = sum(entry.size for entry in self.entries.values())

    def versions(self) -> dict[str, str]:
        """Return the version of each object."""
        return {name: f"{entry.size:x} {entry.version}" for name, entry in self.entries.items()}

    def members(self, names: Sequence[str]) -> Iterator[Member]:
        """Yield the objects as the program reads them."""
        assert self.sender.process.stdin
        with suppress(BrokenPipeError), self.sender.process.stdin as request:
            request.write(json.dumps(names).encode())
        return self.sender.members()


@contextmanager
def listed_objects(program: str, arguments: Sequence[str]) -> Iterator[Objects]:
    """Return the objects of a program, which runs until the end of the `with` block. Raises RefusedError."""
    with started(snapshots.command(program, "send", *arguments), subprocess.PIPE) as sender:
        yield Objects(sender)


def tar_members(options: Sequence[str], names: Iterable[str]) -> Iterator[Member]:
    """Yield the members that tar makes of these files. Raises RefusedError."""
    with TemporaryFile(dir=TEMP_DIR) as source:
        source.writelines(os.fsencode(name) + b"\0" for name in names)
        source.seek(0)
        with started([*TAR_COMMAND, *options, "--files-from=-"], source) as sender:
            yield from sender.members()


class Sender:
    """A process that writes an archive."""

    def __init__(self, process: "subprocess.Popen[bytes]", errors: IO[bytes], *, is_tar: bool) -> None:
        assert process.stdout
        self.process, self.output, self.errors, self.is_tar = process, process.stdout, errors, is_tar

    def members(self) -> Iterator[Member]:
        """Yield the members of the archive. Raises RefusedError."""
        try:
            yield from members(self.output.read)
        except DamagedArchiveError as error:
            self.finish(str(error))
        self.finish()

    def finish(self, problem: str = "") -> None:
        """Wait for the process. Raises RefusedError if it failed, or if the caller has found a problem."""
        self.output.read()
        code = self.process.wait()
        self.errors.seek(0)
        lines = self.errors.read().decode(errors="replace").splitlines()
        if self.is_tar and code > 0:  # 1 means that a file changed while it was read
            lines = [line for line in lines if code > 1 and not HARMLESS.search(line)]
            code = len(lines)
        if code or problem:
            raise RefusedError(lines[-1] if lines else problem or f"the reader exited with code {code}")


@contextmanager
def started(command: Sequence[str], source: IO[bytes] | int) -> Iterator[Sender]:
    """Run a program on this input. It is stopped at the end of the `with` block."""
    environment = {**os.environ, "LANGUAGE": "C", "LC_ALL": "C.UTF-8"}
    with (
        TemporaryFile(dir=TEMP_DIR) as errors,
        subprocess.Popen(
            command, stdin=source, stdout=subprocess.PIPE, stderr=errors, env=environment, pipesize=CHUNK_SIZE
        ) as process,
    ):
        sender = Sender(process, errors, is_tar=command[0] == "tar")
        try:
            yield sender
        finally:
            sender.output.close()
            stop_process(process, STOP_SECONDS)
