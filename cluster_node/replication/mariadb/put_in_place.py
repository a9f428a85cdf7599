"""Replace the data directory with a received copy.

The previous data is kept. It is deleted only if it contains no user data, or if it is an incomplete copy.

If the data directory is a mount point, it cannot be renamed. In that case, the previous data and the incoming copy
each get a folder inside one special subdirectory. The server and mariabackup skip that subdirectory
(`ignore_db_dirs`), whereas they would treat any other subdirectory as a schema.
"""

import glob
import os
import pwd
import shutil
import time
from collections.abc import Callable

from cluster_node.base.commands import systemctl
from cluster_node.base.mounts import is_mount_point
from cluster_node.replication import old_data, paths, service
from cluster_node.replication.engines import engine


def incoming_folder() -> str:
    """Return the directory in which a copy arrives."""
    return (
        os.path.join(paths.aside_folder(), "incoming") if is_mount_point(paths.DATA) else f"{paths.DATA}.incoming"
    )


def put_in_place() -> str:
    """Replace the data. Return the directory with the previous data, or "" if that data has been deleted."""
    disposable = old_data.is_disposable()
    if disposable:
        systemctl("stop", engine().unit)
    else:
        service.kill()
    owner = pwd.getpwnam("mysql")
    for parent, folders, names in os.walk(incoming_folder()):
        for name in (".", *folders, *names):
            os.chown(os.path.join(parent, name), owner.pw_uid, owner.pw_gid, follow_symlinks=False)
    os.chmod(incoming_folder(), 0o755)
    if is_mount_point(paths.DATA):
        return replace_in_mount_point(disposable, owner)
    old_data_dir = ""
    if os.path.isdir(paths.DATA):
        old_data_dir = old_data.new_folder()
        os.rename(paths.DATA, old_data_dir)
    os.rename(incoming_folder(), paths.DATA)
    if disposable and old_data_dir:
        shutil.rmtree(old_data_dir)
        return ""
    return old_data_dir


def replace_in_mount_point(disposable: bool, owner: pwd.struct_passwd) -> str:
    """Replace the data inside a mount point. Return the previous data's directory, or "" if it was deleted.

    A half-filled data directory must never look complete. So the subdirectory `mysql`, which a server needs to
    start, is moved out first and moved in last. The directory for the previous data has the suffix ".part" until
    all files have been moved into it.
    """
    partial_dirs = sorted(glob.glob(os.path.join(paths.aside_folder(), "*.part")))
    target = folder_for_previous_data(partial_dirs)
    old_data_dir = target.removesuffix(".part")
    move_contents(paths.DATA, target, order=lambda name: name != "mysql")
    for partial_dir in {*partial_dirs, target}:
        os.rename(partial_dir, partial_dir.removesuffix(".part"))
    move_contents(incoming_folder(), paths.DATA, order=lambda name: name == "mysql")
    os.chown(paths.DATA, owner.pw_uid, owner.pw_gid)
    os.rmdir(incoming_folder())
    if disposable and not partial_dirs:
        shutil.rmtree(old_data_dir)
        return ""
    return old_data_dir


def folder_for_previous_data(partial_dirs: list[str]) -> str:
    """Return the directory that an interrupted run has partly filled, or create a new one.

    A partly filled directory is not reused if moving the data into it would overwrite one of its files.
    """
    if partial_dirs and set(os.listdir(partial_dirs[-1])).isdisjoint(os.listdir(paths.DATA)):
        return partial_dirs[-1]
    folder = os.path.join(paths.aside_folder(), f"before-{time.strftime('%Y%m%dT%H%M%S')}.part")
    os.mkdir(folder, mode=0o700)
    return folder


def move_contents(source: str, target: str, order: Callable[[str], bool]) -> None:
    """Move all data from one directory to another. The names for which `order` returns true are moved last."""
    excluded = (paths.aside_folder(), os.path.join(paths.DATA, "lost+found"))
    for name in sorted(os.listdir(source), key=order):
        if os.path.join(source, name) not in excluded:
            os.rename(os.path.join(source, name), os.path.join(target, name))
