"""Read and write a bundle: a tar file with the software of a cluster, its checksums and a list of its contents.

The file is not compressed, because its members are, and so that one member can be read without the others.
"""

import hashlib
import json
import re
import shutil
import tarfile
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import IO, TypedDict

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import cache_dir, private_directory

SCHEMA_VERSION = 1
TOP, SUMS, CONTENTS = "cluster-bundle", "SHA256SUMS", "contents.json"
SUM_LINE = re.compile(r"([0-9a-f]{64})  (\w[\w.+~-]*(?:/\w[\w.+~-]*)*)", re.ASCII)  # as sha256sum writes it


class Program(TypedDict):
    """This program. `packages` has the version of each Python package."""

    version: str
    python: str
    packages: dict[str, str]


class Repository(TypedDict):
    """The system packages for nodes with the same release and the same additional repositories."""

    architecture: str
    packages: dict[str, str]
    provided: list[str]  # the names that the packages provide in addition to their own


class Contents(TypedDict):
    """The file CONTENTS. `images` has the name of each kind of lab image, and `archives` the member of each."""

    schema_version: int
    created: str
    program: Program
    repositories: dict[str, Repository]
    images: dict[str, str]
    archives: dict[str, str]


@dataclass(frozen=True)
class Bundle:
    """A bundle whose checksums are right. `identity` is the SHA-256 of its list of checksums."""

    path: Path
    identity: str
    checksums: Mapping[str, str]
    contents: Contents

    def extract(self, member: str, target: Path) -> None:
        """Write one member to a file, atomically."""
        partial = target.with_name(f"{target.name}.{self.identity[:8]}.part")
        with tarfile.open(self.path, "r:") as archive, partial.open("wb") as file:
            shutil.copyfileobj(open_member(archive, member), file)
        partial.replace(target)

    def send(self, members: Iterable[str], stream: IO[bytes]) -> None:
        """Write some members to a stream, as a tar file without directories."""
        with tarfile.open(self.path, "r:") as archive, tarfile.open(fileobj=stream, mode="w|") as sent:
            for member in members:
                entry = tarfile.TarInfo(Path(member).name)
                original = archive.getmember(f"{TOP}/{member}")
                entry.size, entry.mtime = original.size, original.mtime
                sent.addfile(entry, open_member(archive, member))


def open_member(archive: tarfile.TarFile, member: str) -> IO[bytes]:
    """Return the content of a regular file in a bundle. Raises ValueError if there is none."""
    try:
        entry = archive.getmember(f"{TOP}/{member}")
    except KeyError:
        raise ValueError(f"{member} is missing") from None
    if not (entry.isfile() and (content := archive.extractfile(entry))):
        raise ValueError(f"{member} is not a file")
    return content


def sha256(file: IO[bytes]) -> str:
    """Return the checksum of an open file."""
    digest = hashlib.sha256()
    while block := file.read(1 << 20):
        digest.update(block)
    return digest.hexdigest()


def file_sha256(path: Path) -> str:
    """Return the checksum of a file."""
    with path.open("rb") as file:
        return sha256(file)


def sum_lines(checksums: Mapping[str, str]) -> str:
    """Return checksums in the format of sha256sum(1)."""
    return "".join(f"{checksum}  {name}\n" for name, checksum in sorted(checksums.items()))


def write_bundle(folder: Path, contents: Contents, target: Path) -> None:
    """Pack the files of a directory. `folder` must be on the file system of `target`, which appears atomically."""
    (folder / CONTENTS).write_text(json.dumps(contents, indent=1, sort_keys=True) + "\n")
    names = sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())
    (folder / SUMS).write_text(sum_lines({name: file_sha256(folder / name) for name in names}))
    partial = folder / "partial.tar"
    with tarfile.open(partial, "w", dereference=True) as archive:
        for name in (SUMS, *names):
            archive.add(folder / name, f"{TOP}/{name}", filter=without_owner)
    partial.replace(target)


def without_owner(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    """Return an entry that says nothing about the accounts of this machine."""
    entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
    entry.mode = 0o755 if entry.mode & 0o100 else 0o644
    return entry


def open_bundle(path: Path, *, recheck: bool = False) -> Bundle:
    """Return a bundle. Raises ClusterError (exit 2) if it is missing, damaged or of a later format.

    The checksums are compared once for each state of the file, or always with `recheck`.
    """
    if not path.is_file():
        hint = "copy it here, or run `cluster bundle` on a machine that reaches the package sources"
        raise ClusterError("there is no bundle", where=str(path), hint=hint, code=Exit.USAGE)
    info = path.stat()
    state = repr((str(path), info.st_ino, info.st_size, info.st_mtime_ns, info.st_ctime_ns))
    note = private_directory(cache_dir() / "bundles") / f"{hashlib.sha256(state.encode()).hexdigest()}.checked"
    try:
        bundle = read(path, check=recheck or not note.exists())
    except (OSError, ValueError, tarfile.TarError) as error:
        note.unlink(missing_ok=True)
        raise ClusterError(
            "the bundle is damaged, or is no bundle",
            where=str(path),
            why=str(error),
            hint="copy the file that `cluster bundle` wrote again",
            code=Exit.USAGE,
        ) from None
    if bundle.contents.get("schema_version") != SCHEMA_VERSION:
        what, hint = "the bundle has a format that this version cannot read", "use the program in the bundle"
        raise ClusterError(what, where=str(path), hint=hint, code=Exit.USAGE)
    note.touch()
    return bundle


def read(path: Path, *, check: bool) -> Bundle:
    """Return a bundle. Raises ValueError or TarError if it is damaged."""
    with tarfile.open(path, "r:") as archive:
        text = open_member(archive, SUMS).read()
        lines = [SUM_LINE.fullmatch(line) for line in text.decode().splitlines()]
        checksums = {line[2]: line[1] for line in lines if line}
        if not all(lines) or CONTENTS not in checksums:
            raise ValueError(f"{SUMS} is not a list of the bundle's checksums")
        listed = {f"{TOP}/{name}" for name in (SUMS, *checksums)}
        if unlisted := [entry.name for entry in archive if not entry.isdir() and entry.name not in listed]:
            raise ValueError(f"{unlisted[0]} has no checksum")
        for name, checksum in checksums.items() if check else ():
            if sha256(open_member(archive, name)) != checksum:
                raise ValueError(f"{name} has another checksum than {SUMS} says")
        return Bundle(path, hashlib.sha256(text).hexdigest(), checksums, json.load(open_member(archive, CONTENTS)))
