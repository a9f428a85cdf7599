"""Restore a file set or a store on this node.

  look SET            report files that were moved aside, and whether a replacement was interrupted
  check SET BYTES     fail if a restore of that size would be refused; change nothing
  receive SET < TAR   unpack files into a separate directory; objects are written at once
  put SET [TIME]      replace the current files with the received ones; delete other objects from before TIME
  undo SET            put the previous files back, and move the restored ones aside
  forget SET          delete all files that were moved aside
  count SET           report how many entries (keys, files or objects) the set has
  lost SET TIME       report whether the set has nothing from before TIME, and was not restored since

With the extra argument `absent=TIME`, the steps `receive` and `put` restore only the paths that are missing on
this node, and the mount points that are lost.

The result is printed as JSON. If a step fails, the exit code is 1 and the reason is on stderr.
"""

import json
import os
import shutil
import stat
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_node.backup_files import patterns, replacement
from cluster_node.backup_files.contents import fixed_directories, make_work_folder, remove
from cluster_node.backup_files.trees import Files, listed_objects
from cluster_node.base import snapshots
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.mounts import is_mount_point

SETTINGS_FILE, STAGING_DIR = "/etc/cluster/backup-files.json", "/var/lib/cluster/files-restore"
ABSENT = "absent="
Result = Mapping[str, Any]


def is_lost(name: str, times: Iterable[float], backup_time: float) -> bool:
    """Return whether data with these times of change is empty, or was all made by a new installation."""
    oldest = min(times, default=None)
    return oldest is None or (oldest > backup_time and not restored_mark(name).exists())


def restored_mark(name: str) -> Path:
    """Return the file that exists if a set was ever restored on this node."""
    return Path(STAGING_DIR, f"{name}.restored")


class LocalSet:
    """The steps for files on this node."""

    def __init__(self, settings: Mapping[str, Any], name: str, absent_since: float | None) -> None:
        self.name, self.entries, self.absent_since = name, settings["sets"][name], absent_since
        self.excludes = settings.get("excludes", {}).get(name, ())
        self.program, self.mount = (settings.get(key, {}).get(name, "") for key in ("programs", "mounts"))
        # A file system of its own can be much larger than the system's, so its files are received there.
        only = self.entries[0] if len(self.entries) == 1 else ""
        self.home = self.mount or (only if os.path.isdir(only) and is_mount_point(only) else "")
        self.staging = os.path.join(STAGING_DIR, name)
        if self.home:
            self.staging = f"{self.home}/{patterns.WORK_FOLDER}/{name}.received"

    def wanted(self, paths: Sequence[str]) -> list[str]:
        """Return those of the paths that the step may change. Raises RefusedError if they are not mounted."""
        if self.mount and not is_mount_point(self.mount):
            raise RefusedError(f"{self.mount} is not mounted on this node")
        return [path for path in paths if self.absent_since is None or self.is_absent(path, self.absent_since)]

    def is_absent(self, path: str, backup_time: float) -> bool:
        """Return whether a path is missing, or is a mount point whose files are lost or being restored."""
        if not (fixed_directories(path) and is_mount_point(path)):
            return not os.path.lexists(path)
        interrupted = replacement.kept_files([path])["coming"]
        return bool(interrupted) or is_lost(self.name, self.times([path]), backup_time)

    def paths(self) -> list[str]:
        """Return the paths that the step may change, with the patterns resolved."""
        return self.wanted(replacement.resolve(self.staging, self.entries))

    def times(self, entries: Sequence[str]) -> Iterator[float]:
        """Yield when each file last changed."""
        files = Files([path for entry in entries for path in patterns.expand(entry)], self.excludes)
        return (status.st_ctime for _, status in files.walk() if not stat.S_ISDIR(status.st_mode))

    def look(self) -> Result:
        """Report the files that are kept aside."""
        return replacement.kept_files(replacement.resolve(self.staging, self.entries))

    def check(self, size: str) -> Result:
        """Raise RefusedError if `receive` would, or if the files would not fit."""
        entries, state = self.wanted(self.entries), self.look()
        if not (state["aside"] and state["coming"]):
            replacement.refuse_restore(self.staging, entries)
            folder = next(filter(os.path.isdir, patterns.parents(self.staging)))
            if (free := shutil.disk_usage(folder).free) < int(size) and not os.path.isdir(self.staging):
                raise RefusedError(f"the backup has {size} bytes, but {folder} has room for only {free}")
        return {}

    def receive(self) -> Result:
        """Unpack the archive on stdin."""
        entries = self.wanted(self.entries)
        if self.home:
            make_work_folder(self.home)
        replacement.receive(self.staging, entries, self.program)
        return {}

    def put(self) -> Result:
        """Replace the files."""
        paths = self.paths()
        was_empty = self.absent_since is not None and next(self.times(paths), None) is None
        was_empty = was_empty and not replacement.kept_files(paths)["aside"]
        state = replacement.replace_files(self.staging, paths, self.excludes)
        mark_restored(self.name)
        if self.home:
            with suppress(OSError):  # it has the previous files
                os.rmdir(os.path.dirname(self.staging))
        return replacement.delete_kept_files(self.staging, paths) if was_empty else state

    def undo(self) -> Result:
        """Put the previous files back."""
        return replacement.undo(self.paths(), self.excludes)

    def forget(self) -> Result:
        """Delete the files that are kept aside."""
        return replacement.delete_kept_files(self.staging, self.paths())

    def count(self) -> Result:
        """Report the number of a service's entries, or of the files."""
        if self.program:
            return {"entries": int(snapshots.run(self.program, "count"))}
        return {"entries": sum(1 for _ in self.times(self.wanted(self.entries)))}

    def lost(self, backup_time: str) -> Result:
        """Report whether the files are lost, or their restore was interrupted."""
        times = self.times(self.wanted(self.entries))
        return {"lost": bool(self.look()["coming"]) or is_lost(self.name, times, float(backup_time))}


class ObjectSet:
    """The steps for a service's objects. The previous objects are kept in the repository, not on this node."""

    def __init__(self, name: str, program: str, arguments: Sequence[str]) -> None:
        self.name, self.program, self.arguments = name, program, arguments
        self.begun, self.names = (Path(STAGING_DIR, f"{name}.{suffix}") for suffix in ("begun", "names"))

    def look(self) -> Result:
        """Report whether a restore was interrupted."""
        return {"aside": [], "undone": [], "coming": [str(self.begun)] if self.begun.exists() else []}

    def check(self, _size: str) -> Result:
        """Raise RefusedError if the objects cannot be listed."""
        return self.count()

    def receive(self) -> Result:
        """Write the objects of the archive on stdin."""
        self.forget()
        self.begun.touch()
        snapshots.run(self.program, "write", str(self.names), *self.arguments)
        return {}

    def put(self, before: str) -> Result:
        """Delete the objects that were not received."""
        snapshots.run(self.program, "trim", str(self.names), before, *self.arguments)
        mark_restored(self.name)
        return self.forget()

    def forget(self) -> Result:
        """Delete the records of a restore."""
        os.makedirs(STAGING_DIR, mode=0o700, exist_ok=True)
        for path in (self.names, self.begun):
            remove(str(path))
        return self.look()

    def times(self) -> Iterator[float]:
        """Yield when each intact object last changed."""
        with listed_objects(self.program, self.arguments) as objects:
            entries = objects.entries.values()
        return (entry.modified for entry in entries if not (entry.is_directory or entry.damaged))

    def count(self) -> Result:
        """Report the number of objects."""
        return {"entries": sum(1 for _ in self.times())}

    def lost(self, backup_time: str) -> Result:
        """Report whether the objects are lost, or their restore was interrupted."""
        return {"lost": self.begun.exists() or is_lost(self.name, self.times(), float(backup_time))}


def mark_restored(name: str) -> None:
    """Record that a set was restored on this node."""
    os.makedirs(STAGING_DIR, mode=0o700, exist_ok=True)
    restored_mark(name).touch()


STEPS = ("look", "check", "receive", "put", "undo", "forget", "count", "lost")


def run_step(step: str, name: str, *arguments: str) -> Result:
    """Execute a step for a file set, and return its result."""
    settings, absent_since = read_json(SETTINGS_FILE), None
    if name not in settings["sets"]:
        raise RefusedError(f"this node has no file set named `{name}`")
    if arguments and arguments[-1].startswith(ABSENT):
        arguments, absent_since = arguments[:-1], float(arguments[-1].removeprefix(ABSENT))
    objects = settings.get("objects", {}).get(name)
    steps = ObjectSet(name, **objects) if objects else LocalSet(settings, name, absent_since)
    result: Result = getattr(steps, step)(*arguments)
    return result


def main() -> int:
    """Execute one step, and print its result."""
    if len(sys.argv) < 3 or sys.argv[1] not in STEPS:
        print(__doc__, file=sys.stderr)
        return 1
    try:
        print(json.dumps(run_step(*sys.argv[1:])))
    except (OSError, RefusedError, subprocess.CalledProcessError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0
