"""Back up file sets: either files of nodes, copied from each node separately, or snapshots of a service."""

import secrets
import tarfile
import time
from collections.abc import Iterable
from dataclasses import replace
from typing import IO, Any

from cluster_node.backup import results
from cluster_node.backup.backup import FILES, Backup, time_in_id
from cluster_node.backup.cleanup import last_proven_copy
from cluster_node.backup.histories import select
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import FileSet, Settings, held
from cluster_node.base.copy_source import COPY_SECONDS, STREAM_SECONDS, CopySource, SourceError
from cluster_node.base.errors import RefusedError


def fetch(settings: Settings, files: FileSet, repository: Repository) -> dict[str, Any]:
    """Copy the files of every node, or a snapshot. Raises RefusedError if a node fails."""
    name = files["name"]
    with held(f"files-{name}", wait=False):
        _, others = repository.snapshots()
        repository.forget([snapshot for snapshot, tags in others if f"files:{name}" in tags])
        copies = (copy_snapshot if is_snapshot(files) else copy_all)(settings, files, repository)
        expired = delete_expired(settings, files, repository)
        sums = {key: sum(getattr(each, key) for each in copies) for key in ("bytes", "stored", "seconds")}
        slowest = results.summary(max(copies, key=lambda each: each.seconds))
        results.update(name, FILES, good={**slowest, **sums}, bad=None)
        return {"ids": [each.id for each in copies], **sums, "gone": expired}


def is_snapshot(files: FileSet) -> bool:
    """Return whether the file set consists of snapshots of a service. One snapshot has the data of all nodes."""
    return "program" in files


def copy_all(settings: Settings, files: FileSet, repository: Repository) -> list[Backup]:
    """Copy the files of every node. If some nodes fail, keep the successful copies and raise RefusedError."""
    copies, errors = [], []
    for node in files["nodes"]:
        try:
            copies.append(copy_from(settings, files, repository, node))
        except RefusedError as error:
            errors.append(str(error))
    if errors:
        raise RefusedError("; ".join(errors))
    return copies


def copy_snapshot(settings: Settings, files: FileSet, repository: Repository) -> list[Backup]:
    """Copy a snapshot from the first node that can write one. Raises RefusedError with the errors of all nodes."""
    errors = []
    for node in files["nodes"]:
        try:
            return [copy_from(settings, files, repository, node)]
        except RefusedError as error:
            errors.append(str(error))
    raise RefusedError("; ".join(errors))


def copy_from(settings: Settings, files: FileSet, repository: Repository, node: dict[str, str]) -> Backup:
    """Copy the files of one node. An interrupted copy is repeated once."""
    name, run, began = files["name"], secrets.token_hex(8), time.time()
    backup = Backup(
        id=f"{name}-{time_in_id(began)}-{node['name']}", database="", kind=FILES, at=round(began, 3),
        node=node["name"], engine="", files=name,
    )  # fmt: skip
    source = CopySource({**settings, "port": settings["files_port"]}, node)
    seconds = COPY_SECONDS if is_snapshot(files) else STREAM_SECONDS  # the node first writes the whole snapshot
    stream = source.stream("/files", seconds, set=name)
    try:
        backup = repository.put(backup, stream or (), run)
    except SourceError:
        backup = repository.put(backup, source.stream("/files", seconds, set=name) or (), run)
    backup = replace(backup, seconds=round(time.time() - began, 3))
    repository.commit(backup)
    return backup


def delete_expired(settings: Settings, files: FileSet, repository: Repository) -> list[str]:
    """Delete the copies that the retention policy does not keep, and return their ids.

    For files of nodes, the policy applies to each node separately. The snapshot that last passed a restore test is
    kept until another one passes.
    """
    backups, _ = repository.snapshots()
    name, expired = files["name"], list[Backup]()
    for node in {"" if is_snapshot(files) else each.node for each in copies_of(backups, name)}:
        tags = [f"files:{name}", *([f"node:{node}"] if node else []), f"kind:{FILES}"]
        kept = repository.kept(tags, settings["keep"])
        expired += [each for each in copies_of(backups, name, node) if each.snapshot not in kept]
    proven = last_proven_copy(name)
    expired = [each for each in expired if each.id not in proven]
    if expired:
        repository.forget([each.snapshot for each in expired])
        repository.prune()
    return [each.id for each in expired]


def copies_of(backups: Iterable[Backup], name: str, node: str = "") -> list[Backup]:
    """Return the copies of a file set, or only those of one node, from old to new."""
    return [each for each in select(backups, "", FILES) if each.files == name and node in ("", each.node)]


def find_copy(backups: Iterable[Backup], name: str, wanted: str) -> Backup:
    """Return a copy by its id, or a node's last copy by the node's name. Raises RefusedError if there is none."""
    copies = [each for each in copies_of(backups, name) if wanted in (each.id, each.node)]
    if not copies:
        raise RefusedError(f"there is no copy of {name} with the id {wanted}, nor of a node with that name")
    return copies[-1]


def send(repository: Repository, name: str, wanted: str, target: IO[bytes]) -> None:
    """Write a copy as a tar archive to `target`. `wanted` is the id of the copy or the name of a node."""
    backups, _ = repository.snapshots()
    with repository.opened(find_copy(backups, name, wanted)) as stream:
        while chunk := stream.read():
            target.write(chunk)
    target.flush()


def last_copies(backups: Iterable[Backup], files: FileSet) -> list[Backup]:
    """Return the last copy of every node, or the last snapshot. Raises RefusedError if there is none."""
    if is_snapshot(files):
        if copies := copies_of(backups, files["name"]):
            return copies[-1:]
        raise RefusedError(f"there is no copy of {files['name']}")
    return [find_copy(backups, files["name"], node["name"]) for node in files["nodes"]]


def verify(_settings: Settings, files: FileSet, repository: Repository) -> dict[str, Any]:
    """Read the last copy of every node, and count the files in each. Raise RefusedError if a copy is damaged."""
    backups, _ = repository.snapshots()
    counts = {}
    for copy in last_copies(backups, files):
        try:
            with repository.opened(copy) as stream, stream.tar() as tar:
                counts[copy.node] = sum(1 for _ in tar)
        except tarfile.TarError as error:
            raise RefusedError(f"{copy.id} cannot be unpacked: {error}") from error
    return {"files": counts}
