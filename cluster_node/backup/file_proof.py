"""The restore test of files or objects.

The whole backup is read as a restore reads it, and its digests and its number of entries are checked. A random
sample of its files is unpacked, and compared with the live files, as far as those have not changed since.
"""

import hashlib
import io
import os
import random
import shutil
import subprocess
import tarfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import PurePosixPath
from tempfile import TemporaryFile
from typing import IO, Any

from cluster_node.backup import file_copies, file_sets
from cluster_node.backup.backup import Backup
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import FileSet, Settings
from cluster_node.base.copy_source import SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.base.tar_members import CHUNK_SIZE, Member, archive

SAMPLE_FILES, SAMPLE_BYTES = 2000, 1 << 30
MAX_NAME_BYTES = 255
# A file that is written through mmap(2) gets a new time only after the kernel has written it to disk.
SETTLED_SECONDS = 60


class Sample:
    """Chooses files at random while a backup is read. A small backup is chosen whole.

    Args:
        room: The most bytes that may be unpacked.
    """

    def __init__(self, copy: Backup, room: int) -> None:
        self.share = min(SAMPLE_FILES / max(copy.entries, 1), SAMPLE_BYTES / max(copy.size or copy.bytes, 1))
        self.room, self.entries, self.files, self.names = room, 0, 0, set[str]()

    def of(self, members: Iterable[Member]) -> Iterator[Member]:
        """Yield the chosen members, and count all."""
        for member in members:
            self.entries += 1
            self.files += member.is_file
            wanted = len(self.names) < 2 * SAMPLE_FILES and (not self.names or random.random() < self.share)
            if member.is_file and wanted and member.size <= self.room and self.can_unpack(member.name):
                self.room -= member.size
                self.names.add(member.name)
                yield member

    def can_unpack(self, name: str) -> bool:
        """Return whether a name can be that of a file. An object's key can be too long, or continue another."""
        path = PurePosixPath(name)
        short = all(len(os.fsencode(part)) <= MAX_NAME_BYTES for part in path.parts)
        return short and self.names.isdisjoint(map(str, path.parents))


def test(
    settings: Settings, file_set: FileSet, repository: Repository, chain: Sequence[Backup], folder: str
) -> dict[str, int]:
    """Test the last copy of a chain in an empty folder, and return the counts. Raises RefusedError."""
    copy = chain[-1]
    sample = Sample(copy, shutil.disk_usage(folder).free // 4)
    with file_copies.opened(repository, chain) as members:
        unpack(archive(sample.of(members)), folder)
    if copy.entries and sample.entries != copy.entries:
        raise RefusedError(f"it has {sample.entries} entries instead of {copy.entries}")
    if sample.files and not sample.names:
        raise RefusedError(f"none of its files was restored, because {folder} has too little room")
    compared = compare(live_files(settings, file_set, copy, sorted(sample.names)), folder, copy)
    if copy.left_out:
        raise RefusedError(f"it was stored without {copy.left_out}")
    return {"entries": sample.entries, "files": sample.files, "restored": len(sample.names), "compared": compared}


def unpack(chunks: Iterable[bytes], folder: str) -> None:
    """Unpack an archive."""
    command = ["tar", "--extract", "--no-same-owner", "--warning=none", f"--directory={folder}"]
    with TemporaryFile() as errors, subprocess.Popen(command, stdin=subprocess.PIPE, stderr=errors) as tar:
        assert tar.stdin
        with suppress(BrokenPipeError):  # tar gives the reason
            tar.stdin.writelines(chunks)
        tar.communicate()
        if tar.returncode:
            errors.seek(0)
            raise RefusedError(f"it cannot be unpacked: {errors.read(300).decode(errors='replace')}")


class ChunkReader(io.RawIOBase):
    """A stream that reads from chunks."""

    def __init__(self, chunks: Iterator[memoryview]) -> None:
        self.chunks, self.rest = chunks, memoryview(b"")

    def readinto(self, buffer: Any) -> int:
        """Copy the next bytes to a buffer, and return their number."""
        self.rest = self.rest or next(self.chunks, self.rest)
        count = min(len(buffer), len(self.rest))
        buffer[:count], self.rest = self.rest[:count], self.rest[count:]
        return count


def live_files(settings: Settings, file_set: FileSet, copy: Backup, names: list[str]) -> Any:
    """Return an archive of the live files with these names, from the first node that can send it."""
    errors = []
    for node in file_set["nodes"]:
        if file_sets.has_one_copy(file_set) or node["name"] == copy.node:
            try:
                source = file_sets.source_on(settings, node)
                return ChunkReader(source.post("/files", {"only": names}, set=file_set["name"]))
            except SourceError as error:
                errors.append(str(error))
    raise RefusedError(f"nothing was compared: {'; '.join(errors)}")


def compare(live: IO[bytes], folder: str, copy: Backup) -> int:
    """Return how many files have not changed since the backup. Raises RefusedError if one was restored wrongly."""
    compared = 0
    with tarfile.open(fileobj=live, mode="r|", bufsize=1 << 16) as tar:
        for info in tar:
            path = os.path.join(folder, info.name)
            if not info.isfile() or not is_unchanged(info, os.stat(path)):
                continue
            os.chmod(path, 0o600)
            with open(path, "rb") as restored:
                if digest(restored) == digest(tar.extractfile(info) or io.BytesIO()):
                    compared += 1
                elif not copy.at - SETTLED_SECONDS < info.mtime:
                    raise RefusedError(f"{info.name} differs from the live file, which has the same size and time")
    return compared


def is_unchanged(live: tarfile.TarInfo, restored: os.stat_result) -> bool:
    """Return whether a live file has the size and the time of the restored one."""
    return live.size == restored.st_size and abs(live.mtime - restored.st_mtime) < 1e-5  # noqa: PLR2004


def digest(stream: IO[bytes]) -> bytes:
    """Return the SHA-256 of a stream."""
    result = hashlib.sha256()
    while chunk := stream.read(CHUNK_SIZE):
        result.update(chunk)
    return result.digest()
