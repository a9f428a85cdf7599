"""Compute fingerprints of the local files and directories that roles and playbooks copy to nodes.

A fingerprint is computed from metadata and not from content, so that thousands of files take little time. No
change of content is missed: the metadata includes the change time (ctime), which every write updates and which
programs cannot set. Symbolic links are followed, because Ansible follows them too.
"""

import hashlib
import os
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from stat import S_ISDIR

from cluster_cli.topology.files import exists, resolve_path
from cluster_cli.topology.local_files import local_files
from cluster_cli.topology.model import Topology

MAX_FILES = 200_000  # a directory with more files gets a random fingerprint, so every run regards it as changed


class LocalFiles:
    """The local files whose paths appear in variables. Each path is read only once, even if many nodes use it.

    Args:
        folders: A directory gets a fingerprint only if it is inside one of these folders. Any other directory path
            in a variable is ignored, because it might mean a directory on the nodes and not on this machine.
    """

    def __init__(self, folders: Collection[Path]) -> None:
        self.folders = folders
        self.cache: dict[str, str] = {}

    @classmethod
    def from_topology(cls, topology: Topology, path: Path) -> "LocalFiles":
        """Return an instance for the files that a topology can refer to. `path` is the topology file."""
        folders = (resolve_path(path, file.name) for file in local_files(topology) if file.shape != "file")
        return cls([path.parent, *folders])

    def fingerprints(self, value: object) -> Iterator[str]:
        """Yield the fingerprints of all files that a value refers to, such as certificates, keys and web pages."""
        if isinstance(value, Mapping):
            value = list(value.values())
        if isinstance(value, list | tuple):
            for item in value:
                yield from self.fingerprints(item)
        elif isinstance(value, str) and value.startswith("/") and len(value) < 4096 and "\n" not in value:
            if value not in self.cache:
                self.cache[value] = self.fingerprint(Path(value))
            yield self.cache[value]

    def fingerprint(self, path: Path) -> str:
        """Return the fingerprint of a file, or of a directory within `folders`. Return "" for other paths."""
        is_in_folders = any(path.is_relative_to(folder) for folder in self.folders)
        return (
            fingerprint(path)
            if exists(path, folder=False) or (is_in_folders and exists(path, folder=True))
            else ""
        )


def fingerprint(path: Path, ignored: Collection[str] = ()) -> str:
    """Return a string that changes whenever a file, or anything in a directory, changes.

    Args:
        ignored: The names or paths in the directory to ignore.
    """
    hasher, count, visited, pending = hashlib.sha256(), 0, set[tuple[int, int]](), [str(path)]
    while pending:
        name, children = pending.pop(), list[str]()
        try:
            info = Path(name).stat()
            row: tuple[object, ...] = info.st_ino, info.st_mode
            if not S_ISDIR(info.st_mode):
                row = *row, info.st_size, info.st_mtime_ns, info.st_ctime_ns
            elif (info.st_dev, info.st_ino) not in visited:  # symbolic links can lead to a visited directory
                visited.add((info.st_dev, info.st_ino))
                children = sorted(entry.name for entry in os.scandir(name))
        except OSError as error:  # a dangling link, or permission denied
            row = (error.errno,)
        hasher.update(os.fsencode(f"{name}\0{row}\0"))
        pending += [
            child for file in children if file not in ignored and (child := f"{name}/{file}") not in ignored
        ]
        count += 1
        if count > MAX_FILES:
            return os.urandom(16).hex()
    return hasher.hexdigest()
