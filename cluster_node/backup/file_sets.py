"""Back up file sets: the user's lists of paths, and the directories, objects and snapshots of services.

A "copy" is one stored backup of a file set, from one node.
"""

import secrets
import time
from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import IO, Any

from cluster_node.backup import file_copies, results
from cluster_node.backup.backup import FILES, Backup, format_id_time
from cluster_node.backup.cleanup import delete_selected
from cluster_node.backup.histories import select_backups
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import FileSet, Settings, hold_lock
from cluster_node.base.copy_source import COPY_TIMEOUT, CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.base.restore_suffixes import PREVIOUS, UNDONE
from cluster_node.base.tar_members import DamagedArchiveError, archive

LOSS_SECONDS = 7 * 24 * 3600  # how long the last copy before a loss is kept, whatever the policy says


def fetch(settings: Settings, file_set: FileSet, repository: Repository, *, full: bool = False) -> dict[str, Any]:
    """Copy the files of every node, or a service's data. Raises RefusedError if the copy fails."""
    name = file_set["name"]
    with hold_lock(f"files-{name}", wait=False):
        backups, others = repository.snapshots()
        own_tags = {f"files:{name}{suffix}" for suffix in ("", PREVIOUS, UNDONE)}
        repository.forget([snapshot for snapshot, tags in others if own_tags.intersection(tags)])
        earlier = list_copies(backups, name)
        if full:
            file_copies.forget_versions(earlier)
        copies = copy_nodes(settings, file_set, repository, name, earlier)
        totals = {key: sum(getattr(copy, key) for copy in copies) for key in ("bytes", "stored", "seconds")}
        slowest = results.summarize_backup(max(copies, key=lambda copy: copy.seconds))
        results.update(name, FILES, good={**slowest, **totals}, bad=None)
        expired = delete_selected(repository, lambda: select_expired(settings, file_set, repository))
        refuse_left_out(copies)
        summaries = [results.summarize_backup(copy) for copy in copies]
        return {"ids": [copy.id for copy in copies], "copies": summaries, **totals, "gone": expired}


def refuse_left_out(copies: Sequence[Backup]) -> None:
    """Raise RefusedError if a copy lacks something, such as a file system that is mounted below its paths."""
    for copy in copies:
        if copy.left_out:
            raise RefusedError(f"{copy.id} was stored, but without {copy.left_out}")


def set_aside(settings: Settings, file_set: FileSet, repository: Repository, suffix: str) -> dict[str, Any]:
    """Copy objects before a restore or an undo replaces them. The copy has the set's name with a suffix."""
    name = file_set["name"]
    with hold_lock(f"files-{name}", wait=False):
        earlier = list_copies(repository.snapshots()[0], name)
        [copy] = copy_nodes(settings, file_set, repository, name + suffix, earlier)
    return results.summarize_backup(copy)


def forget_aside(_settings: Settings, file_set: FileSet, repository: Repository) -> dict[str, Any]:
    """Delete the copies that `set_aside` made."""
    names = [file_set["name"] + suffix for suffix in (PREVIOUS, UNDONE)]
    deleted = repository.delete(lambda: [copy for copy in repository.snapshots()[0] if copy.files in names])
    return {"gone": [copy.id for copy in deleted]}


def is_snapshot(file_set: FileSet) -> bool:
    """Return whether the file set is a service's snapshot. A snapshot from any one node has all of the data."""
    return "program" in file_set


def has_one_copy(file_set: FileSet) -> bool:
    """Return whether one node's copy is the whole backup, because the nodes share the data or pass it on."""
    return is_snapshot(file_set) or bool(file_set.get("moves"))


def copy_nodes(
    settings: Settings, file_set: FileSet, repository: Repository, name: str, earlier: Sequence[Backup]
) -> list[Backup]:
    """Copy from every node, or from the first that can send the data if one copy is enough.

    If a copy is missing at the end, keep the others and raise RefusedError.
    """
    copies, errors, one_copy = [], [], has_one_copy(file_set)
    for node in file_set["nodes"]:
        bases = [copy for copy in earlier if one_copy or copy.node == node["name"]]
        try:
            copies.append(copy_from(source_on(settings, node), file_set, repository, name, bases))
        except RefusedError as error:
            errors.append(str(error))
        if copies and one_copy:
            return copies
    if errors:
        raise RefusedError("; ".join(errors))
    return copies


def source_on(settings: Settings, node: dict[str, str]) -> CopySource:
    """Return the client for a node's files."""
    return CopySource({**settings, "port": settings["files_port"]}, node)


def copy_from(
    source: CopySource, file_set: FileSet, repository: Repository, name: str, earlier: Sequence[Backup]
) -> Backup:
    """Copy from one node, under this name. An interrupted copy is retried once."""
    started = time.time()
    backup = Backup(
        id=f"{name}-{format_id_time(started)}-{source.name}", database="", kind=FILES, at=round(started, 3),
        node=source.name, engine="", files=name,
    )  # fmt: skip

    def attempt() -> Backup:
        if not is_snapshot(file_set):
            return file_copies.fetch(source, repository, backup, earlier)
        chunks = source.stream("/files", COPY_TIMEOUT, set=name)  # writing a snapshot delays the reply
        return repository.put(backup, chunks or (), secrets.token_hex(8))

    try:
        backup = attempt()
    except SourceError as error:
        if error.code:  # the node has refused
            raise
        backup = attempt()
    backup = replace(backup, seconds=round(time.time() - started, 3))
    repository.commit(backup)
    return backup


def before_losses(copies: Sequence[Backup]) -> list[Backup]:
    """Return each copy after which more than half of the data has recently gone, as on new machines.

    The policy keeps the last copy of a day, so the copy of an empty store would take the place of the good one.
    """

    def size(copy: Backup) -> int:
        return copy.size if copy.entries or copy.base else copy.bytes

    return [
        copy
        for copy, later in pairwise(copies)
        if (size(later) < size(copy) / 2 or later.entries < copy.entries / 2)
        and later.at > time.time() - LOSS_SECONDS
    ]


def select_expired(settings: Settings, file_set: FileSet, repository: Repository) -> list[Backup]:
    """Return the copies that the retention policy does not keep.

    If the files are copied from each node, the policy applies to each node separately. The copies that last
    passed a restore test are kept until others pass. A full copy is kept while another builds on it.
    """
    backups, _ = repository.snapshots()
    name, expired = file_set["name"], list[Backup]()
    for node in {"" if has_one_copy(file_set) else copy.node for copy in list_copies(backups, name)}:
        tags = [f"files:{name}", *([f"node:{node}"] if node else []), f"kind:{FILES}"]
        kept_snapshots = repository.snapshots_to_keep(tags, settings["keep"])
        copies = list_copies(backups, name, node)
        kept_snapshots = kept_snapshots.union(*(copy.snapshots for copy in before_losses(copies)))
        expired += [copy for copy in copies if kept_snapshots.isdisjoint(copy.snapshots)]
    last_test = results.read()["databases"].get(name, {}).get("proof", {}).get("good") or {}
    expired_ids = {copy.id for copy in expired} - {*last_test.get("chain", ())}
    expired_ids -= {backup.base for backup in backups if backup.id not in expired_ids}
    return [copy for copy in expired if copy.id in expired_ids]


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
    chain = file_copies.chain(backups, find_copy(backups, name, id_or_node))
    with file_copies.opened(repository, chain) as members:
        target.writelines(archive(members))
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
            with file_copies.opened(repository, file_copies.chain(backups, copy)) as members:
                counts[copy.node] = sum(1 for _ in members)
        except DamagedArchiveError as error:
            raise RefusedError(f"{copy.id} cannot be unpacked: {error}") from error
    return {"files": counts}
