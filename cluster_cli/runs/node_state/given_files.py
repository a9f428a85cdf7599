"""Fingerprints of files and directories on this machine that roles and playbooks copy to nodes.

A fingerprint is computed from metadata and not from content, so that thousands of files take little time. Every
write updates the change time (ctime), which programs cannot set, so no change of content is missed. Symbolic links
are followed, as Ansible does.
"""

import hashlib
import os
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from stat import S_ISDIR

from cluster_cli.topology.files import exists, resolve_path
from cluster_cli.topology.model import Topology

MAX_FILES = 200_000  # a larger tree is not compared: every run regards it as changed


class GivenFiles:
    """The local files whose paths appear in variables. Each path is read once, for all nodes.

    Args:
        folders: A directory gets a fingerprint only if it is in one of these folders. A directory elsewhere is
            ignored, because the variable might refer to a path on the nodes.
    """

    def __init__(self, folders: Collection[Path]) -> None:
        self.folders = folders
        self.known: dict[str, str] = {}

    @classmethod
    def of(cls, topology: Topology, path: Path) -> "GivenFiles":
        """Return the files that a topology can name, given the path of the topology file."""
        sites = (resolve_path(path, web.site) for web in topology.web.values() if web.site)
        return cls([path.parent, *sites])

    def fingerprints(self, value: object) -> Iterator[str]:
        """Yield the fingerprints of all files that a value names: certificates, keys, and pages of web sites."""
        if isinstance(value, Mapping):
            value = list(value.values())
        if isinstance(value, list | tuple):
            for each in value:
                yield from self.fingerprints(each)
        elif isinstance(value, str) and value.startswith("/") and len(value) < 4096 and "\n" not in value:
            if value not in self.known:
                self.known[value] = self.fingerprint(Path(value))
            yield self.known[value]

    def fingerprint(self, path: Path) -> str:
        """Return the fingerprint of a file or directory; empty for other paths."""
        is_given = any(path.is_relative_to(folder) for folder in self.folders)
        return fingerprint(path) if exists(path, folder=False) or (is_given and exists(path, folder=True)) else ""


def fingerprint(path: Path, without: Collection[str] = ()) -> str:
    """Return a text that differs after each change of a file, or of anything in a directory.

    Args:
        without: The names or paths in the directory to ignore.
    """
    found, count, visited, waiting = hashlib.sha256(), 0, set[tuple[int, int]](), [str(path)]
    while waiting:
        name, inner = waiting.pop(), list[str]()
        try:
            info = Path(name).stat()
            row: tuple[object, ...] = info.st_ino, info.st_mode
            if not S_ISDIR(info.st_mode):
                row = *row, info.st_size, info.st_mtime_ns, info.st_ctime_ns
            elif (info.st_dev, info.st_ino) not in visited:  # links can lead to a directory again
                visited.add((info.st_dev, info.st_ino))
                inner = sorted(entry.name for entry in os.scandir(name))
        except OSError as error:  # a link without a target, or no permission
            row = (error.errno,)
        found.update(os.fsencode(f"{name}\0{row}\0"))
        waiting += [each for file in inner if file not in without and (each := f"{name}/{file}") not in without]
        count += 1
        if count > MAX_FILES:
            return os.urandom(16).hex()
    return found.hexdigest()
