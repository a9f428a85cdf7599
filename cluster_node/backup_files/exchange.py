"""Replace files on this node with files from a backup. The previous files are moved aside.

  look SET            report files that were moved aside, and whether a replacement was interrupted
  receive SET < TAR   unpack files into a separate directory
  put SET             replace the current files with the received files; the swap is done by renaming
  undo SET            put the previous files back, and move the restored ones aside
  forget SET          delete all files that were moved aside
  count SET           for a service's snapshot, report how many entries (for example keys) the service holds

SET is the name of a file set: a list of paths that are backed up together, or a service's snapshot.
With the extra argument `absent`, the steps `receive` and `put` restore only the paths that are missing on this
node. Each step can be repeated after an interruption. A Prometheus database is not replaced while Prometheus uses
it.

A pattern stands for its matches in the received files. Paths that match only on this node are not changed. Files
that the set excludes are not in the backup, so the restored directories get hard links to the current ones.

The result is printed as JSON. If a step fails, the exit code is 1 and the reason is on stderr.
"""

import contextlib
import glob
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence

from cluster_node.backup_files import patterns, prometheus
from cluster_node.backup_files.patterns import DELETED, INCOMING, PREVIOUS, UNDONE
from cluster_node.base import labels, snapshots
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.mounts import is_mount_point

SETTINGS_FILE, STAGING_DIR = "/etc/cluster/backup-files.json", "/var/lib/cluster/files-restore"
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


def resolve(name: str, entries: Sequence[str]) -> list[str]:
    """Return a set's paths. A pattern gives its matches among the received files and the files kept aside."""
    paths: list[str] = []
    for entry in entries:
        if patterns.is_pattern(entry):
            kept = {path for suffix in patterns.RESTORE_SUFFIXES for path in patterns.expand(entry, suffix=suffix)}
            paths += sorted(kept.union(patterns.expand(entry, os.path.join(STAGING_DIR, name))))
        else:
            paths.append(entry)
    unique = dict.fromkeys(paths)
    return [path for path in unique if not any(parent in unique for parent in patterns.parents(path))]


def kept_files(_name: str, paths: Sequence[str]) -> State:
    """Return the previous files, the files of an undone restore, and the files that are not in place yet."""
    suffixes = {"aside": PREVIOUS, "undone": UNDONE, "coming": INCOMING}
    return {
        key: [path + suffix for path in paths if os.path.lexists(path + suffix)]
        for key, suffix in suffixes.items()
    }


def receive(name: str, paths: Sequence[str]) -> State:
    """Unpack the tar archive on stdin atomically. Raises RefusedError if moved-aside files still exist.

    Unlike in the other steps, `paths` can have patterns.
    """
    kept = kept_files(name, resolve(name, paths))
    if kept["aside"] or kept["undone"]:
        raise RefusedError(
            f"{(kept['aside'] + kept['undone'])[0]} is still kept aside; first use --undo or --delete-previous"
        )
    refuse_if_database_in_use(paths)
    refuse_mount_points(paths)
    folder, incomplete = os.path.join(STAGING_DIR, name), os.path.join(STAGING_DIR, f"{name}.half")
    remove(incomplete)
    remove(folder)
    unpack(name, incomplete)
    for path in paths:
        if not patterns.expand(path, incomplete):
            raise RefusedError(f"{path} is missing from the received files")
    os.rename(incomplete, folder)
    return {}


def refuse_mount_points(paths: Sequence[str]) -> None:
    """Raise RefusedError if one of the paths is a mount point."""
    for path in paths:
        if os.path.isdir(path) and is_mount_point(path):
            raise RefusedError(f"{path} is a mount point, which cannot be replaced; copy the files with --into")


def unpack(name: str, folder: str) -> None:
    """Unpack the tar archive on stdin to a new directory. Convert a snapshot to its service's data files."""
    program = snapshot_programs().get(name)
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


def replace_files(name: str, paths: Sequence[str], excludes: Sequence[str] = ()) -> State:
    """Replace the files. Everything that needs disk space is done before the first rename."""
    refuse_if_database_in_use(paths)
    refuse_mount_points(paths)
    folder = os.path.join(STAGING_DIR, name)
    for path in paths:
        if os.path.lexists(folder + path):
            remove(path + INCOMING)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            subprocess.run(["mv", "--no-target-directory", folder + path, path + INCOMING], check=True)
        if excludes:
            link_excluded(path, path + INCOMING, excludes)
    for path in paths:
        if not os.path.lexists(path + INCOMING):
            continue  # an earlier, interrupted run has already replaced this path
        if os.path.lexists(path) and not os.path.lexists(path + PREVIOUS):
            os.rename(path, path + PREVIOUS)
        os.rename(path + INCOMING, path)
    labels.restore(paths, recursive=True)
    remove(folder)
    return kept_files(name, paths)


def link_excluded(current: str, restored: str, excludes: Sequence[str]) -> None:
    """Give a restored directory hard links to the excluded files in the current one. Mounts are left out."""
    if not all(os.path.isdir(path) and not os.path.islink(path) for path in (current, restored)):
        return
    for name in os.listdir(current):
        source, target = f"{current}/{name}", f"{restored}/{name}"
        if os.path.lexists(target):
            link_excluded(source, target, excludes)
        elif patterns.is_excluded(source, excludes) and not (os.path.isdir(source) and is_mount_point(source)):
            run("cp", "--archive", "--link", "--one-file-system", "--no-target-directory", source, target)


def undo(name: str, paths: Sequence[str]) -> State:
    """Put the previous files back. A restored path that did not exist before the restore is left in place."""
    refuse_if_database_in_use(paths)
    for path in paths:
        if os.path.lexists(path + PREVIOUS):
            if os.path.lexists(path):
                os.rename(path, path + UNDONE)
            os.rename(path + PREVIOUS, path)
        remove(path + INCOMING)
    return kept_files(name, paths)


def delete_kept_files(name: str, paths: Sequence[str]) -> State:
    """Delete all files that were moved aside. Rename them first, so that `undo` never finds half-deleted ones."""
    for kept_path in (path + suffix for path in paths for suffix in (PREVIOUS, UNDONE)):
        remove(kept_path + DELETED)
        if os.path.lexists(kept_path):
            os.rename(kept_path, kept_path + DELETED)
            remove(kept_path + DELETED)
    remove(os.path.join(STAGING_DIR, name))
    return kept_files(name, paths)


def count_entries(name: str, _paths: Sequence[str]) -> dict[str, int]:
    """For a file set that is a service's snapshot, return how many entries (such as keys) the service holds."""
    return {"entries": int(snapshots.run(snapshot_programs()[name], "count"))}


def snapshot_programs() -> dict[str, str]:
    """Return the snapshot program of each service, by the name of its file set."""
    by_name: dict[str, str] = read_json(SETTINGS_FILE).get("programs", {})
    return by_name


def remove(path: str) -> None:
    """Delete a file or a directory, if it exists."""
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    elif os.path.lexists(path):
        os.unlink(path)


def refuse_if_database_in_use(paths: Sequence[str]) -> None:
    """Raise RefusedError if Prometheus uses a database in these paths.

    If that database were replaced, Prometheus would keep writing to the old files.
    """
    if databases := list(prometheus.find_databases(paths)):
        open_paths = list(open_files())
        in_use = [folder for folder in databases if any(name.startswith(f"{folder}/") for name in open_paths)]
        if in_use:
            raise RefusedError(
                f"Prometheus uses {in_use[0]}: run `systemctl stop prometheus`, repeat this command, "
                "then start Prometheus"
            )


def open_files() -> Iterator[str]:
    """Yield the files that processes have open (proc(5))."""
    for link in glob.glob("/proc/[0-9]*/fd/*"):
        with contextlib.suppress(OSError):  # closed in the meantime
            yield os.readlink(link)


STEPS: dict[str, Callable[[str, Sequence[str]], State | dict[str, int]]] = {
    "look": kept_files, "receive": receive, "put": replace_files, "undo": undo, "forget": delete_kept_files,
    "count": count_entries,
}  # fmt: skip


def run_step(step: str, name: str, *, absent: bool = False) -> State | dict[str, int]:
    """Execute a step for a file set, and return its result. With `absent`, skip the paths that exist."""
    settings = read_json(SETTINGS_FILE)
    if name not in settings["sets"]:
        raise RefusedError(f"this node has no file set named `{name}`")
    if step != "look" and (mount := settings.get("mounts", {}).get(name)) and not is_mount_point(mount):
        raise RefusedError(f"{mount} is not mounted on this node")
    paths = settings["sets"][name] if step == "receive" else resolve(name, settings["sets"][name])
    paths = [path for path in paths if not absent or not os.path.lexists(path)]
    if step == "put":
        return replace_files(name, paths, settings.get("excludes", {}).get(name, ()))
    return STEPS[step](name, paths)


def main() -> int:
    """Execute one step, and print its result."""
    if len(sys.argv) < 3 or sys.argv[1] not in STEPS:
        print(__doc__, file=sys.stderr)
        return 1
    step, name, *absent = sys.argv[1:]
    try:
        print(json.dumps(run_step(step, name, absent=bool(absent))))
    except (OSError, RefusedError, subprocess.CalledProcessError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0
