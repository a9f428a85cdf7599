"""The test client of a share in `cluster drill`. It writes and syncs small files through this node's mount."""

import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point
from cluster_node.drill.entries import Store

NOBODY = 65534  # the user and group that an NFS server gives to root
NFS_SECONDS = 15  # an NFS server that has just started lets new files wait for 10 s


class Entries(Store):
    """The files of a drill. Each file contains its own name.

    The settings are:
        mount: The mount point of the share.
        folder: The name of the directory, in the root of the share, that has the files.
        bricks: The directory of the brick (the copy of the share) on each node that stores the files.
        nfs: The URL of the share. If it is given, the files are written with NFS instead of through the mount.
    """

    writers, pause, back_off = 1, 0.15, 0.5  # few files, because a node that returns must heal each of them
    has_folder = False

    def write(self, number: int) -> None:
        """Write a file, and sync it."""
        name, nfs = self.name(number), self.settings.get("nfs")
        if not self.has_folder:
            self.folder().mkdir(0o700, exist_ok=True)
            if nfs:
                os.lchown(self.folder(), NOBODY, NOBODY)
            self.has_folder = True
        if nfs:
            copy_with_nfs(name, f"{nfs}/{self.settings['folder']}/{name}?version=4")
            return
        with open(self.folder() / name, "x", encoding="utf-8") as file:
            file.write(name)
            file.flush()
            os.fsync(file.fileno())

    def read(self, numbers: Sequence[int]) -> Iterator[int]:
        """Yield the files that are intact in this node's brick, or, on a node without a brick, in the mount."""
        brick = self.settings["bricks"].get(self.settings["node"])
        folder = Path(brick, self.settings["folder"]) if brick else self.folder()
        for number in numbers:
            with suppress(FileNotFoundError):
                if (folder / self.name(number)).read_bytes() == self.name(number).encode():
                    yield number

    def remove(self, _numbers: Sequence[int]) -> None:
        """Remove the directory, with the files of all drills."""
        if self.folder().exists():
            shutil.rmtree(self.folder())

    def folder(self) -> Path:
        """Return the directory in the mount. Raises RefusedError if that would not be on the share."""
        folder = Path(self.settings["mount"], self.settings["folder"])
        if not is_mount_point(self.settings["mount"]):
            raise RefusedError(f"{self.settings['mount']} is not mounted")
        if folder.is_symlink():  # an application may own the share
            raise RefusedError(f"{folder} is a symbolic link")
        return folder

    def name(self, number: int) -> str:
        """Return the name of a file."""
        return f"{self.settings['mark']}-{number}"


def copy_with_nfs(text: str, url: str) -> None:
    """Write a file with nfs-cp, which needs no support for NFS in the kernel."""
    if not shutil.which("nfs-cp"):
        raise RefusedError("the node lacks the program nfs-cp of libnfs; add its package to `system.packages`")
    with open(os.memfd_create("drill"), "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        try:
            done = subprocess.run(
                ["nfs-cp", "/dev/stdin", url], stdin=file, capture_output=True, timeout=NFS_SECONDS, check=False
            )
        except subprocess.TimeoutExpired as error:
            raise RefusedError(f"no answer within {NFS_SECONDS} s") from error
    if done.returncode:
        raise RefusedError(done.stderr.decode(errors="replace").partition("\n")[0] or "nfs-cp failed")
