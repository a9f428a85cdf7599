"""Replace local paths with those from a backup, and move the previous ones aside.

A path is swapped by renaming it. If it cannot be renamed, its entries are swapped (see contents.py). Each step can
be repeated after an interruption. A Prometheus database is not replaced while Prometheus uses it.

A pattern stands for its matches in the received files. Paths that match only on this node are not changed. Files
that the set excludes are not in the backup, so the restored directories get hard links to the current ones.
"""

import os
import subprocess
from collections.abc import Sequence

from cluster_node.backup_files import mount_table, patterns
from cluster_node.backup_files.contents import Contents, fixed_directories, link_excluded, remove
from cluster_node.backup_files.patterns import DELETED, INCOMING
from cluster_node.backup_files.prometheus import refuse_if_database_in_use
from cluster_node.base import labels, snapshots
from cluster_node.base.errors import RefusedError
from cluster_node.base.restore_suffixes import PREVIOUS, UNDONE

SNAPSHOT = ".snapshot"  # subdirectory that holds a received snapshot until it is converted to data files
UNPACK_COMMAND = [
    "tar",
    "--extract",
    "--numeric-owner",
    "--same-owner",
    "--same-permissions",
    "--xattrs",
    "--acls",
]
State = dict[str, list[str]]


def resolve(staging: str, entries: Sequence[str]) -> list[str]:
    """Return a set's paths. A pattern gives its matches among the received files and the files kept aside."""
    paths: list[str] = []
    for entry in entries:
        if patterns.is_pattern(entry):
            kept = {path for suffix in patterns.RESTORE_SUFFIXES for path in patterns.expand(entry, suffix=suffix)}
            paths += sorted(kept.union(patterns.expand(entry, staging)))
        else:
            paths.append(entry)
    unique = dict.fromkeys(paths)
    return [path for path in unique if not any(parent in unique for parent in patterns.parents(path))]


def split(paths: Sequence[str], excludes: Sequence[str] = ()) -> tuple[list[str], list[Contents]]:
    """Return the paths that can be renamed, and the directories whose entries are replaced instead."""
    fixed = {path: fixed_directories(path) for path in paths}
    contents = [Contents(folder, excludes) for folders in fixed.values() for folder in folders]
    return [path for path in paths if not fixed[path]], contents


def kept_files(paths: Sequence[str]) -> State:
    """Return the previous files, the files of an undone restore, and the files that are not in place yet."""
    suffixes = {"aside": PREVIOUS, "undone": UNDONE, "coming": INCOMING}
    inside = [contents.kept() for contents in split(paths)[1]]
    return {
        key: [path + suffix for path in paths if os.path.lexists(path + suffix)]
        + [path for kept in inside for path in kept[key]]
        for key, suffix in suffixes.items()
    }


def refuse_restore(staging: str, entries: Sequence[str]) -> None:
    """Raise RefusedError if a new restore of these paths and patterns cannot begin."""
    kept = kept_files(resolve(staging, entries))
    if kept["aside"] or kept["undone"]:
        raise RefusedError(
            f"{(kept['aside'] + kept['undone'])[0]} is still kept aside; first use --undo or --delete-previous"
        )
    refuse_if_database_in_use(entries)
    for path in entries:
        if os.path.isfile(path) and path in mount_table.mounts_below(os.path.dirname(path)):
            raise RefusedError(f"{path} is a mounted file, which cannot be replaced; copy it with --into")


def receive(staging: str, entries: Sequence[str], program: str = "") -> None:
    """Unpack the tar archive on stdin atomically. `program` converts a snapshot to its service's data files."""
    refuse_restore(staging, entries)
    incomplete = f"{staging}.half"
    for leftover in (incomplete, staging, *kept_files(resolve(staging, entries))["coming"]):
        remove(leftover)
    try:
        unpack(incomplete, program)
        for entry in entries:
            if not patterns.expand(entry, incomplete):
                raise RefusedError(f"{entry} is missing from the received files")
        refuse_files_below_mounts(incomplete, resolve(incomplete, entries))
    except RefusedError:
        remove(incomplete)
        raise
    os.rename(incomplete, staging)


def refuse_files_below_mounts(received: str, paths: Sequence[str]) -> None:
    """Raise RefusedError if the backup has files in a directory on which another file system is mounted now."""
    for path in paths:
        for mount in mount_table.mounts_below(path).keys() - fixed_directories(path):
            if os.path.isdir(received + mount) and os.listdir(received + mount):
                raise RefusedError(f"the backup has files in {mount}, which is a mount point now; use --into")


def unpack(folder: str, program: str) -> None:
    """Unpack the tar archive on stdin to a new directory. Convert a snapshot to its service's data files."""
    target = os.path.join(folder, SNAPSHOT) if program else folder
    os.makedirs(target, mode=0o700)
    result = subprocess.run(
        [*UNPACK_COMMAND, f"--directory={target}"],
        stderr=subprocess.PIPE,
        text=True,
        errors="replace",
        check=False,
    )
    if result.returncode != 0:
        raise RefusedError(f"the received files cannot be unpacked: {result.stderr.strip()[-300:]}")
    if program:
        snapshots.run(program, "put", target, folder)
        remove(target)


def replace_files(staging: str, paths: Sequence[str], excludes: Sequence[str] = ()) -> State:
    """Replace the files. Everything that needs disk space is done before the first rename."""
    refuse_if_database_in_use(paths)
    renamed, fixed = split(paths, excludes)
    for contents in fixed:
        contents.accept(staging + contents.folder)
    for path in renamed:
        if os.path.lexists(staging + path):
            remove(path + INCOMING)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            subprocess.run(["mv", "--no-target-directory", staging + path, path + INCOMING], check=True)
        if excludes:
            link_excluded(path, path + INCOMING, excludes)
    for contents in fixed:
        contents.put()
    for path in renamed:
        if not os.path.lexists(path + INCOMING):
            continue  # an earlier, interrupted run has already replaced this path
        if os.path.lexists(path) and not os.path.lexists(path + PREVIOUS):
            os.rename(path, path + PREVIOUS)
        os.rename(path + INCOMING, path)
    labels.restore(paths, recursive=True)
    remove(staging)
    return kept_files(paths)


def undo(paths: Sequence[str], excludes: Sequence[str] = ()) -> State:
    """Put the previous files back. A restored path that did not exist before the restore is left in place."""
    refuse_if_database_in_use(paths)
    renamed, fixed = split(paths, excludes)
    for contents in fixed:
        contents.undo()
    for path in renamed:
        if os.path.lexists(path + PREVIOUS):
            if os.path.lexists(path):
                os.rename(path, path + UNDONE)
            os.rename(path + PREVIOUS, path)
        remove(path + INCOMING)
    return kept_files(paths)


def delete_kept_files(staging: str, paths: Sequence[str]) -> State:
    """Delete all files that were moved aside. Rename them first, so that `undo` never finds half-deleted ones."""
    kept_paths = [path + suffix for path in paths for suffix in (PREVIOUS, UNDONE)]
    for mount in (mount for path in kept_paths for mount in mount_table.mounts_below(path)):
        raise RefusedError(f"a file system is mounted at {mount}, and would be emptied; unmount it")
    for contents in split(paths)[1]:
        contents.forget()
    for kept_path in kept_paths:
        remove(kept_path + DELETED)
        if os.path.lexists(kept_path):
            os.rename(kept_path, kept_path + DELETED)
            remove(kept_path + DELETED)
    remove(staging)
    return kept_files(paths)
