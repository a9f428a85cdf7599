"""Back up file sets. A file set is either a list of paths, copied from each node, or a snapshot of a service.

A "copy" is one stored backup of a file set: either one node's files, or one snapshot.
"""

import secrets
import tarfile
import time
from collections.abc import Iterable
from dataclasses import replace
from typing import IO, Any

from cluster_node.backup import results
from cluster_node.backup.backup import FILES, Backup, format_id_time
from cluster_node.backup.cleanup import delete_selected, last_proven_copy
from cluster_node.backup.histories import select_backups
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import FileSet, Settings, hold_lock
from cluster_node.base.copy_source import COPY_TIMEOUT, STREAM_TIMEOUT, CopySource, SourceError
from cluster_node.base.errors import RefusedError


def fetch(settings: Settings, file_set: FileSet, repository: Repository) -> dict[str, Any]:
    """Copy the files of every node, or a service's snapshot. Raises RefusedError if the copy fails."""
    name = file_set["name"]
    with hold_lock(f"files-{name}", wait=False):
        _, others = repository.snapshots()
        repository.forget([snapshot for snapshot, tags in others if f"files:{name}" in tags])
        copies = (copy_from_any if has_one_copy(file_set) else copy_all)(settings, file_set, repository)
        totals = {key: sum(getattr(copy, key) for copy in copies) for key in ("bytes", "stored", "seconds")}
        slowest = results.summarize_backup(max(copies, key=lambda copy: copy.seconds))
        results.update(name, FILES, good={**slowest, **totals}, bad=None)
        expired = delete_selected(repository, lambda: select_expired(settings, file_set, repository))
        summaries = [results.summarize_backup(copy) for copy in copies]
        return {"ids": [copy.id for copy in copies], "copies": summaries, **totals, "gone": expired}


def is_snapshot(file_set: FileSet) -> bool:
    """Return whether the file set is a service's snapshot. A snapshot from any one node has all of the data."""
    return "program" in file_set


def has_one_copy(file_set: FileSet) -> bool:
    """Return whether one node's copy is the whole backup: a snapshot, or files that move between the nodes."""
    return is_snapshot(file_set) or bool(file_set.get("moves"))


def copy_all(settings: Settings, file_set: FileSet, repository: Repository) -> list[Backup]:
    """Copy the files of every node. If some nodes fail, keep the successful copies and raise RefusedError."""
    copies, errors = [], []
    for node in file_set["nodes"]:
        try:
            copies.append(copy_from(settings, file_set, repository, node))
        except RefusedError as error:
            errors.append(str(error))
    if errors:
        raise RefusedError("; ".join(errors))
    return copies


def copy_from_any(settings: Settings, file_set: FileSet, repository: Repository) -> list[Backup]:
    """Copy from the first node that can send the data. If all nodes fail, raise RefusedError."""
    errors = []
    for node in file_set["nodes"]:
        try:
            return [copy_from(settings, file_set, repository, node)]
        except RefusedError as error:
            errors.append(str(error))
    raise RefusedError("; ".join(errors))


def copy_from(settings: Settings, file_set: FileSet, repository: Repository, node: dict[str, str]) -> Backup:
    """Copy the files of one node. An interrupted copy is retried once."""
    name, run_id, started = file_set["name"], secrets.token_hex(8), time.time()
    backup = Backup(
        id=f"{name}-{format_id_time(started)}-{node['name']}", database="", kind=FILES, at=round(started, 3),
        node=node["name"], engine="", files=name,
    )  # fmt: skip
    source = CopySource({**settings, "port": settings["files_port"]}, node)
    timeout = COPY_TIMEOUT if is_snapshot(file_set) else STREAM_TIMEOUT  # writing a snapshot delays the reply
    stream = source.stream("/files", timeout, set=name)
    try:
        backup = repository.put(backup, stream or (), run_id)
    except SourceError:
        backup = repository.put(backup, source.stream("/files", timeout, set=name) or (), run_id)
    backup = replace(backup, seconds=round(time.time() - started, 3))
    repository.commit(backup)
    return backup


def select_expired(settings: Settings, file_set: FileSet, repository: Repository) -> list[Backup]:
    """Return the copies that the retention policy does not keep.

    If the files are copied from each node, the policy applies to each node separately. The snapshot that last
    passed a restore test is kept until another snapshot passes.
    """
    backups, _ = repository.snapshots()
    name, expired = file_set["name"], list[Backup]()
    for node in {"" if has_one_copy(file_set) else copy.node for copy in list_copies(backups, name)}:
        tags = [f"files:{name}", *([f"node:{node}"] if node else []), f"kind:{FILES}"]
        kept_snapshots = repository.snapshots_to_keep(tags, settings["keep"])
        expired += [copy for copy in list_copies(backups, name, node) if kept_snapshots.isdisjoint(copy.snapshots)]
    proven_ids = last_proven_copy(name)
    return [copy for copy in expired if copy.id not in proven_ids]


def list_copies(backups: Iterable[Backup], name: str, node: str = "") -> list[Backup]:
    """Return a file set's copies, oldest first. If `node` is given, return only the copies from that node."""
    return [copy for copy in select_backups(backups, "", FILES) if copy.files == name and node in ("", copy.node)]


def find_copy(backups: Iterable[Backup], name: str, id_or_node: str) -> Backup:
    """Return a copy by its id, or a node's last copy by the node's name. Raises RefusedError if there is none."""
    copies = [copy for copy in list_copies(backups, name) if id_or_node in (copy.id, copy.node)]
    if not copies:
        raise RefusedError(f"there is no copy of `{name}` whose id or node is `{id_or_node}`")
    return copies[-1]


def send(repository: Repository, name: str, id_or_node: str, target: IO[bytes]) -> None:
    """Write a copy as a tar archive to `target`. `id_or_node` is the copy's id or a node's name."""
    backups, _ = repository.snapshots()
    with repository.open_backup(find_copy(backups, name, id_or_node)) as stream:
        while chunk := stream.read():
            target.write(chunk)
    target.flush()


def last_copies(backups: Iterable[Backup], file_set: FileSet) -> list[Backup]:
    """Return the last copy from every node, or the last of all. Raises RefusedError if any is missing."""
    if has_one_copy(file_set):
        if copies := list_copies(backups, file_set["name"]):
            return copies[-1:]
        raise RefusedError(f"there is no copy of `{file_set['name']}`")
    return [find_copy(backups, file_set["name"], node["name"]) for node in file_set["nodes"]]


def verify(_settings: Settings, file_set: FileSet, repository: Repository) -> dict[str, Any]:
    """Read the last copy from every node, and count each copy's files. Raise RefusedError if a copy is damaged."""
    backups, _ = repository.snapshots()
    counts = {}
    for copy in last_copies(backups, file_set):
        try:
            with repository.open_backup(copy) as stream, stream.tar() as tar:
                counts[copy.node] = count_members(tar)
        except tarfile.TarError as error:
            raise RefusedError(f"{copy.id} cannot be unpacked: {error}") from error
    return {"files": counts}


def count_members(tar: tarfile.TarFile) -> int:
    """Return the number of files in an archive. The memory that this needs does not grow with that number."""
    count = 0
    while tar.next():
        count += 1
        tar.members.clear()  # type: ignore[attr-defined]  # tarfile keeps every member, even of a stream
    return count
