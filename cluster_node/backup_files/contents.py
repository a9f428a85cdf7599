"""Replace what is in a directory that cannot be renamed, because it is a mount point or has mounts below it.

Everything is kept in the directory's subdirectory WORK_FOLDER, so that only renames are needed:

  coming     the restored entries that are not in place yet
  leaving    the directory's own entries, while they are moved out or back
  previous   the same, once all have been moved out
  undone     the restored entries after an undo

These names record how far a step has come, so each step can be repeated or undone after an interruption.
"""

import os
import shutil
import stat
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from tempfile import mkdtemp

from cluster_node.backup_files import mount_table, patterns
from cluster_node.backup_files.patterns import DELETED, WORK_FOLDER
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point

ACLS = ("system.posix_acl_access", "system.posix_acl_default")


def fixed_directories(path: str) -> list[str]:
    """Return the directories at and below a path whose entries are replaced one by one, the deepest first."""
    if os.path.islink(path) or not os.path.isdir(path):
        return []
    mounts = mount_table.mounts_below(path)
    if not (mounts or is_mount_point(path) or os.path.isdir(f"{path}/{WORK_FOLDER}")):
        return []
    candidates = {
        path,
        *mounts,
        *(up for mount in mounts for up in patterns.parents(mount) if len(up) > len(path)),
    }
    device = os.stat(path).st_dev
    others = {each for each in candidates if not os.path.isdir(each) or os.stat(each).st_dev != device}
    return sorted(
        (each for each in candidates if others.isdisjoint((each, *patterns.parents(each)))), reverse=True
    )


class Contents:
    """The entries of one directory. Mounts, the ways to them, and excluded entries stay where they are."""

    def __init__(self, folder: str, excludes: Sequence[str] = ()) -> None:
        self.folder, self.excludes, self.work = folder, excludes, f"{folder}/{WORK_FOLDER}"
        refuse_foreign(self.work)
        self.coming, self.leaving, self.previous, self.undone = (
            f"{self.work}/{name}" for name in ("coming", "leaving", "previous", "undone")
        )

    def movable(self, holder: str) -> list[str]:
        """Return the names in `holder` that a restore may move into or out of the directory."""
        mounts = (mount.removeprefix(self.folder) for mount in mount_table.mounts_below(self.folder))
        fixed = {WORK_FOLDER, "lost+found", *(mount.split("/")[1] for mount in mounts)}
        names = set(os.listdir(holder)) - fixed
        return sorted(name for name in names if not patterns.is_excluded(f"{self.folder}/{name}", self.excludes))

    def kept(self) -> dict[str, list[str]]:
        """Return the previous entries, those of an undone restore, and those that are not in place yet."""
        groups = {"aside": [self.previous, self.leaving], "undone": [self.undone], "coming": [self.coming]}
        return {key: list(filter(os.path.isdir, folders)) for key, folders in groups.items()}

    def accept(self, received: str) -> None:
        """Take over the received entries, unless another node has already restored this directory."""
        if os.path.isdir(received) and not (os.path.isdir(self.coming) or os.path.isdir(self.previous)):
            make_work_folder(self.folder)
            remove(f"{self.coming}.half")
            if os.stat(received).st_dev == os.stat(self.work).st_dev:
                run("mv", "--no-target-directory", received, self.coming)
            else:
                run("cp", "--archive", "--no-target-directory", received, f"{self.coming}.half")
                os.rename(f"{self.coming}.half", self.coming)
        if os.path.isdir(self.coming) and not os.path.isdir(self.previous):
            for name in self.movable(self.folder) if self.excludes else ():
                link_excluded(f"{self.folder}/{name}", f"{self.coming}/{name}", self.excludes)

    def put(self) -> None:
        """Exchange the directory's entries for the accepted ones."""
        if not os.path.isdir(self.coming):
            return
        if not os.path.isdir(self.previous):
            self.move_out(self.leaving)
            copy_permissions(self.folder, self.leaving)
            os.rename(self.leaving, self.previous)
        copy_permissions(self.coming, self.folder)
        self.move_in(self.coming, self.movable)
        remove(self.coming)

    def undo(self) -> None:
        """Put the previous entries back."""
        remove(self.coming)
        if os.path.isdir(self.previous):
            self.move_out(self.undone)
            copy_permissions(self.previous, self.folder)
            os.rename(self.previous, self.leaving)
        if os.path.isdir(self.leaving):
            self.move_in(self.leaving, os.listdir)
            os.rmdir(self.leaving)

    def forget(self) -> None:
        """Delete all that was kept aside. Raises RefusedError if the directory has only part of its entries."""
        if os.path.isdir(self.leaving) or (os.path.isdir(self.coming) and os.path.isdir(self.previous)):
            raise RefusedError(f"the restore of {self.folder} was interrupted; first repeat it, or use --undo")
        if os.path.isdir(self.previous):
            remove(self.previous + DELETED)
            os.rename(self.previous, self.previous + DELETED)
        remove(self.work)

    def move_out(self, holder: str) -> None:
        """Move the directory's entries to `holder`."""
        os.makedirs(holder, exist_ok=True)
        for name in self.movable(self.folder):
            self.move(f"{self.folder}/{name}", f"{holder}/{name}")

    def move_in(self, holder: str, names_in: Callable[[str], Iterable[str]]) -> None:
        """Move entries of `holder` to the directory."""
        for name in names_in(holder):
            self.move(f"{holder}/{name}", f"{self.folder}/{name}")

    def move(self, source: str, target: str) -> None:
        """Rename an entry. If a client has created the target in the meantime, keep that aside."""
        if os.path.lexists(target):
            os.rename(target, os.path.join(mkdtemp(prefix="displaced-", dir=self.work), os.path.basename(target)))
        os.rename(source, target)


def make_work_folder(folder: str) -> str:
    """Create a directory's WORK_FOLDER, which only root can enter and which passes nothing on. Return its path."""
    work = f"{folder}/{WORK_FOLDER}"
    os.makedirs(work, mode=0o700, exist_ok=True)
    refuse_foreign(work)
    remove_acls(work)
    os.chmod(work, 0o700)
    return work


def refuse_foreign(work: str) -> None:
    """Raise RefusedError if somebody else has made a work folder, which could lead a restore anywhere."""
    with suppress(FileNotFoundError):
        status = os.lstat(work)
        if not stat.S_ISDIR(status.st_mode) or status.st_uid != os.geteuid():
            raise RefusedError(f"{work} was not made by a restore; remove it")


def remove_acls(path: str) -> None:
    """Remove the access control lists of a directory, if it has any."""
    for name in ACLS:
        with suppress(OSError):
            os.removexattr(path, name)


def copy_permissions(source: str, target: str) -> None:
    """Give a directory the owner, the mode and the access control lists of another."""
    status = os.stat(source)
    os.chown(target, status.st_uid, status.st_gid)
    remove_acls(target)
    for name in ACLS:
        with suppress(OSError):
            os.setxattr(target, name, os.getxattr(source, name))
    os.chmod(target, stat.S_IMODE(status.st_mode))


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


def remove(path: str) -> None:
    """Delete a file or a directory, if it exists."""
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    elif os.path.lexists(path):
        os.unlink(path)
