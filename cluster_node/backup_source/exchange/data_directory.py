"""Manage the server's data directory, and the directories next to it that hold restored and previous data."""

import os
import pwd
import shutil

from cluster_node.backup_source.exchange.engine import Engine
from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point

ACCOUNT = "mysql"
RECEIVED_FILE = "cluster-received.json"  # marks a restored copy (the data from a backup) as completely received
SYSTEM_SCHEMA = "mysql"  # no server starts without this directory


class DataDirectory:
    """The data directory of the database server.

    A restore uses three more directories next to the data directory:
        incoming: The restored copy, until it replaces the server's data.
        before: The data from before the restore.
        undone: The restored data, after the restore was undone.

    A data directory that is a mount point cannot be renamed. In that case, the three directories are inside the
    data directory, and files are moved one by one. While files are being moved to `before` or `undone`, the name
    of that directory has the suffix ".part".
    """

    def __init__(self, engine: Engine, mounted: bool | None = None) -> None:
        self.engine, self.path = engine, engine.data
        self.is_mounted = is_mount_point(self.path) if mounted is None else mounted
        self.aside_folder = os.path.join(self.path, engine.aside)

    def restore_path(self, name: str) -> str:
        """Return the path of the directory `incoming`, `before` or `undone`."""
        return (
            os.path.join(self.aside_folder, f"{name}-restore")
            if self.is_mounted
            else f"{self.path}.{name}-restore"
        )

    def is_received(self, folder: str) -> bool:
        """Return whether a directory contains a complete restored copy."""
        return os.path.exists(os.path.join(folder, RECEIVED_FILE))

    def size(self) -> int:
        """Return the size of the server's data in bytes."""
        return directory_size(self.path) - directory_size(self.aside_folder)

    def free_space(self) -> int:
        """Return the free bytes in the file system of the data directory."""
        return shutil.disk_usage(self.path if os.path.isdir(self.path) else os.path.dirname(self.path)).free

    def replace(self) -> str:
        """Replace the data with the restored copy. Return the directory that holds the previous data."""
        previous, incoming = self.restore_path("before"), self.restore_path("incoming")
        if not os.path.isdir(previous):
            self.move_aside(previous)
        if self.is_received(incoming):
            self.move_into_place(incoming)
        else:
            os.makedirs(self.path, exist_ok=True)  # no copy was received, so another node will provide all data
            self.set_owner()
        return previous

    def undo(self) -> str:
        """Put the previous data back. Return the directory with the restored data, or "" if there is none."""
        previous, undone = self.restore_path("before"), self.restore_path("undone")
        # A directory with the suffix ".part" remains if moving the data aside was interrupted.
        if os.path.isdir(previous + ".part") and not os.path.isdir(previous):
            self.move_files(previous + ".part", self.path)
        if os.path.isdir(previous):
            if not os.path.isdir(undone):
                self.move_aside(undone)
            self.move_into_place(previous)
        shutil.rmtree(self.restore_path("incoming"), ignore_errors=True)
        return undone if os.path.isdir(undone) else ""

    def make_aside_folder(self) -> None:
        """If the data directory is a mount point, create the subdirectory for restored and previous data."""
        if self.is_mounted:
            os.makedirs(self.aside_folder, exist_ok=True)
            os.chmod(self.aside_folder, self.engine.aside_mode)

    def move_aside(self, folder: str) -> None:
        """Move all of the server's data to `folder`."""
        if self.is_mounted:
            self.make_aside_folder()
            os.makedirs(folder + ".part", mode=0o700, exist_ok=True)
            names = set(os.listdir(self.path)) - self.engine.never_moved
            # The system schema is moved first, so that no server can start on half of the data.
            for name in sorted(names, key=lambda name: name != SYSTEM_SCHEMA):
                os.rename(os.path.join(self.path, name), os.path.join(folder + ".part", name))
            os.rename(folder + ".part", folder)
        elif os.path.isdir(self.path):
            os.rename(self.path, folder)
        else:
            os.mkdir(folder, mode=0o700)  # there was no data; `undo` will put this empty directory back
        self.sync()

    def move_into_place(self, folder: str) -> None:
        """Move the contents of `folder` to the data directory, which must be empty."""
        if self.is_mounted:
            self.move_files(folder, self.path)
        else:
            if os.path.isdir(self.path):
                os.rmdir(self.path)  # fails unless it is empty
            os.rename(folder, self.path)
        self.set_owner()

    def move_files(self, folder: str, target: str) -> None:
        """Move all files from `folder` to `target`. The system schema and RECEIVED_FILE are moved last."""
        for name in sorted(os.listdir(folder), key=lambda name: (name == RECEIVED_FILE, name == SYSTEM_SCHEMA)):
            os.rename(os.path.join(folder, name), os.path.join(target, name))
        os.rmdir(folder)
        self.sync()

    def set_owner(self) -> None:
        """Make the server's system account the owner of the data directory."""
        owner = pwd.getpwnam(ACCOUNT)
        os.chown(self.path, owner.pw_uid, owner.pw_gid)
        os.chmod(self.path, self.engine.mode)
        self.sync()

    def sync(self) -> None:
        """Flush the directory entries to disk, so that the renames survive a crash."""
        for folder in (self.path, os.path.dirname(self.path)):
            if os.path.isdir(folder):
                descriptor = os.open(folder, os.O_RDONLY)
                os.fsync(descriptor)
                os.close(descriptor)

    def delete_aside(self) -> None:
        """Delete all data that was moved aside. Rename it first, so that `undo` never finds half-deleted data."""
        for name in ("before", "undone", "incoming"):
            for folder in (self.restore_path(name), self.restore_path(name) + ".part"):
                deleted = folder + ".deleted"
                shutil.rmtree(deleted, ignore_errors=True)
                if os.path.isdir(folder):
                    os.rename(folder, deleted)
                    shutil.rmtree(deleted, ignore_errors=True)
                if os.path.isdir(deleted):
                    raise RefusedError(f"{deleted} cannot be removed")


def directory_size(folder: str) -> int:
    """Return the size of all files below a directory. A missing directory or unreadable file counts as 0."""
    return sum(file_size(os.path.join(parent, name)) for parent, _, names in os.walk(folder) for name in names)


def file_size(path: str) -> int:
    """Return the size of a file in bytes, or 0 if it cannot be read."""
    try:
        return os.lstat(path).st_size
    except OSError:
        return 0
