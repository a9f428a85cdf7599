"""Replace files of this node with files from a backup. The previous files are moved aside.

  look SET            report files that were moved aside, and whether a replacement was interrupted
  receive SET < TAR   unpack files into a separate directory
  put SET             move the new files next to the current ones, then exchange them by renaming
  undo SET            return to the previous files; the restored ones are moved aside
  forget SET          delete all files that were moved aside
  count SET           report how many entries (for example keys) the service of a snapshot set holds

`receive SET absent` and `put SET absent` restore only missing paths. Each step can be repeated after an
interruption. A Prometheus database is not replaced while Prometheus uses it.

The result is JSON. Exit code 1: failed, with the reason on stderr.
"""

import contextlib
import glob
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence

from cluster_node.backup_files import prometheus
from cluster_node.base import snapshots
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.mounts import is_mount_point

SETTINGS, STAGING = "/etc/cluster/backup-files.json", "/var/lib/cluster/files-restore"
INCOMING, PREVIOUS, UNDONE = ".restored-coming", ".before-restore", ".restored-undone"
DELETED = ".deleted"  # added to the name of files that are being deleted
SNAPSHOT = ".snapshot"  # subdirectory that holds a received snapshot until it is converted to data files
UNPACK = ["tar", "--extract", "--numeric-owner", "--same-owner", "--same-permissions", "--xattrs", "--acls"]
State = dict[str, list[str]]


def kept_files(_name: str, paths: Sequence[str]) -> State:
    """Return the previous files, the files of an undone restore, and the files that are not in place yet."""
    names = {"aside": PREVIOUS, "undone": UNDONE, "coming": INCOMING}
    return {key: [path + end for path in paths if os.path.lexists(path + end)] for key, end in names.items()}


def receive(name: str, paths: Sequence[str]) -> State:
    """Unpack the tar on stdin, completely or not at all. Raises RefusedError if previous files are still kept."""
    kept = kept_files(name, paths)
    if kept["aside"] or kept["undone"]:
        raise RefusedError(
            f"{(kept['aside'] + kept['undone'])[0]} is kept aside: first use --undo, or else --delete-previous"
        )
    refuse_used_databases(paths)
    for path in paths:
        if is_mount_point(path):
            raise RefusedError(f"{path} is a mount point, which cannot be replaced; copy the files with --into")
    folder, incomplete = os.path.join(STAGING, name), os.path.join(STAGING, f"{name}.half")
    remove(incomplete)
    remove(folder)
    unpack(name, incomplete)
    for path in paths:
        if not os.path.lexists(incomplete + path):
            raise RefusedError(f"{path} is missing in the received files")
    os.rename(incomplete, folder)
    return {}


def unpack(name: str, folder: str) -> None:
    """Unpack the tar on stdin to a new directory. A snapshot is converted to the data files of its service."""
    program = programs().get(name)
    target = os.path.join(folder, SNAPSHOT) if program else folder
    os.makedirs(target, mode=0o700)
    done = subprocess.run([*UNPACK, f"--directory={target}"], stderr=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise RefusedError(f"the received files cannot be unpacked: {done.stderr.strip()[-300:]}")
    if program:
        snapshots.run(program, "put", target, folder)
        remove(target)


def put(name: str, paths: Sequence[str]) -> State:
    """Replace the files. Everything that needs disk space is done before the first renaming."""
    refuse_used_databases(paths)
    folder = os.path.join(STAGING, name)
    for path in paths:
        if os.path.lexists(folder + path):
            remove(path + INCOMING)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            subprocess.run(["mv", "--no-target-directory", folder + path, path + INCOMING], check=True)
    for path in paths:
        if not os.path.lexists(path + INCOMING):
            continue  # replaced before an interruption
        if os.path.lexists(path) and not os.path.lexists(path + PREVIOUS):
            os.rename(path, path + PREVIOUS)
        os.rename(path + INCOMING, path)
    remove(folder)
    return kept_files(name, paths)


def undo(name: str, paths: Sequence[str]) -> State:
    """Put the previous files back. A restored path that did not exist before the restore is left in place."""
    refuse_used_databases(paths)
    for path in paths:
        if os.path.lexists(path + PREVIOUS):
            if os.path.lexists(path):
                os.rename(path, path + UNDONE)
            os.rename(path + PREVIOUS, path)
        remove(path + INCOMING)
    return kept_files(name, paths)


def forget(name: str, paths: Sequence[str]) -> State:
    """Delete all files that were moved aside. Rename them first, so that `undo` never finds half-deleted ones."""
    for kept in (path + end for path in paths for end in (PREVIOUS, UNDONE)):
        remove(kept + DELETED)
        if os.path.lexists(kept):
            os.rename(kept, kept + DELETED)
            remove(kept + DELETED)
    remove(os.path.join(STAGING, name))
    return kept_files(name, paths)


def count(name: str, _paths: Sequence[str]) -> dict[str, int]:
    """Return how many entries, for example keys, the service of a snapshot set holds."""
    return {"entries": int(snapshots.run(programs()[name], "count"))}


def programs() -> dict[str, str]:
    """Return the snapshot program of each service, by the name of its file set."""
    found: dict[str, str] = read_json(SETTINGS).get("programs", {})
    return found


def remove(path: str) -> None:
    """Delete a file or a directory, if it exists."""
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    elif os.path.lexists(path):
        os.unlink(path)


def refuse_used_databases(paths: Sequence[str]) -> None:
    """Raise RefusedError if Prometheus uses a database in these paths: it would keep writing to the old files."""
    if databases := list(prometheus.databases(paths)):
        opened = list(open_files())
        used = [folder for folder in databases if any(name.startswith(f"{folder}/") for name in opened)]
        if used:
            raise RefusedError(
                f"Prometheus uses {used[0]}: systemctl stop prometheus, repeat this command, then start it"
            )


def open_files() -> Iterator[str]:
    """Yield the files that processes have open (proc(5))."""
    for link in glob.glob("/proc/[0-9]*/fd/*"):
        with contextlib.suppress(OSError):  # closed in the meantime
            yield os.readlink(link)


STEPS: dict[str, Callable[[str, Sequence[str]], State | dict[str, int]]] = {
    "look": kept_files, "receive": receive, "put": put, "undo": undo, "forget": forget, "count": count,
}  # fmt: skip


def main() -> int:
    """Execute one step, and print its result."""
    if len(sys.argv) < 3 or sys.argv[1] not in STEPS:
        print(__doc__, file=sys.stderr)
        return 1
    step, name, *absent = sys.argv[1:]
    try:
        sets = read_json(SETTINGS)["sets"]
        if name not in sets:
            raise RefusedError(f"this node has no files with the name {name}")
        paths = [path for path in sets[name] if not absent or not os.path.lexists(path)]
        print(json.dumps(STEPS[step](name, paths)))
    except (OSError, RefusedError, subprocess.CalledProcessError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0
