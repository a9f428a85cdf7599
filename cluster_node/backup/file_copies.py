"""Fetch one copy of files or objects from a node, and read it back.

A copy is full, or has all changes since a full one, its base (see base/changes.py). The node finds the changes by
comparing its entries with the versions that they had in the base. This node keeps those versions in a file, and
makes a full copy if the file is missing.
"""

import os
import secrets
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from json import dumps
from typing import Any

from cluster_node.backup.backup import Backup, BrokenBackupError
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import DATA_DIR
from cluster_node.base import changes
from cluster_node.base.copy_source import STREAM_TIMEOUT, CopySource, SourceError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.tar_members import Member, members

VERSIONS_DIR = f"{DATA_DIR}/versions"
# A file that is written through mmap(2) can change without a new time, so all files are read this often.
FULL_COPY_SECONDS = 7 * 24 * 3600 - 3600


def fetch(source: CopySource, repository: Repository, copy: Backup, earlier: Sequence[Backup]) -> Backup:
    """Store a copy, which builds on the last full one in `earlier` if that is worthwhile. Do not commit it."""
    name, run_id = copy.files.partition(".")[0], secrets.token_hex(8)
    base, versions = usable_base(earlier)
    copy = replace(copy, base=base.id if base else "")
    chunks = source.post("/files", {"since": versions} if base else {}, set=name, run=run_id)
    try:
        copy = repository.put(copy, chunks, run_id)
    except SourceError as error:
        with suppress(SourceError):
            error = SourceError(f"{source.name}: {source.get_json('/sent', run=run_id).get('why', error)}")
        raise error from None
    report = source.get_json("/sent", STREAM_TIMEOUT, run=run_id)
    if not base and copy.files == name:
        save_versions(copy, report["versions"], earlier)
    return replace(
        copy, entries=report["entries"], size=report["size"], left_out=report.get("left_out", "")[:1000]
    )


def usable_base(earlier: Sequence[Backup]) -> tuple[Backup | None, Mapping[str, str]]:
    """Return the full copy on which the next one builds, and its versions; None if a full copy is due."""
    base = next((copy for copy in reversed(earlier) if not copy.base), None)
    if base is None or time.time() - base.at > FULL_COPY_SECONDS:
        return None, {}
    if earlier[-1].base and earlier[-1].bytes > base.bytes / 2:
        return None, {}
    with suppress(FileNotFoundError, ValueError):
        saved = read_json(versions_file(base))
        if saved["digest"] == base.digest:
            return base, saved["versions"]
    return None, {}


def versions_file(copy: Backup) -> str:
    """Return the path of the file with the versions of the last full copy of this set from this node."""
    return os.path.join(VERSIONS_DIR, f"{copy.files}@{copy.node}.json")


def save_versions(copy: Backup, versions: Mapping[str, Any], earlier: Sequence[Backup]) -> None:
    """Keep the versions of a full copy, instead of those of the earlier ones."""
    forget_versions(earlier)
    os.makedirs(VERSIONS_DIR, exist_ok=True)
    write_atomically(versions_file(copy), dumps({"digest": copy.digest, "versions": versions}), 0o600)


def forget_versions(copies: Sequence[Backup]) -> None:
    """Prevent that further copies build on these."""
    for path in set(map(versions_file, copies)):
        with suppress(FileNotFoundError):
            os.unlink(path)


def chain(backups: Sequence[Backup], copy: Backup) -> list[Backup]:
    """Return a copy, after its base if it has one. Raises BrokenBackupError if the base is missing."""
    bases = [backup for backup in backups if backup.id == copy.base and not backup.base]
    if copy.base and not bases:
        raise BrokenBackupError(f"{copy.id} needs the full backup {copy.base}, which is missing")
    return [*bases[-1:], copy]


@contextmanager
def opened(repository: Repository, copies: Sequence[Backup]) -> Iterator[Iterator[Member]]:
    """Return the members of a chain's last copy. The digests are checked at the end of the block."""
    with ExitStack() as stack:
        readers = [stack.enter_context(repository.open_backup(copy)).read for copy in copies]
        yield changes.merged(*readers) if readers[1:] else members(readers[0])
