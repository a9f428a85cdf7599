"""Replace the data directory with a received copy. Previous data is kept, unless it is disposable.

A data directory that is a mount point cannot be renamed. In that case, one subdirectory holds the previous data
and the incoming copy, each in its own folder. The server and mariabackup skip that subdirectory
(`ignore_db_dirs`); they would treat any other subdirectory as a schema.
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


def incoming() -> str:
    """Return the directory in which a copy arrives."""
    return os.path.join(paths.aside(), "incoming") if is_mount_point(paths.DATA) else f"{paths.DATA}.incoming"


def put_in_place() -> str:
    """Replace the data. Return the directory with the previous data; "" if it was disposable and is deleted."""
    disposable = old_data.is_disposable()
    if disposable:
        systemctl("stop", engine().unit)
    else:
        service.kill()
    owner = pwd.getpwnam("mysql")
    for parent, folders, names in os.walk(incoming()):
        for name in (".", *folders, *names):
            os.chown(os.path.join(parent, name), owner.pw_uid, owner.pw_gid, follow_symlinks=False)
    os.chmod(incoming(), 0o755)
    if is_mount_point(paths.DATA):
        return exchange(disposable, owner)
    aside = ""
    if os.path.isdir(paths.DATA):
        aside = old_data.new_folder()
        os.rename(paths.DATA, aside)
    os.rename(incoming(), paths.DATA)
    if disposable and aside:
        shutil.rmtree(aside)
        return ""
    return aside


def exchange(disposable: bool, owner: pwd.struct_passwd) -> str:
    """Replace the data inside a mount point. Return the directory with the previous data; "" if it is deleted.

    No server starts without the directory `mysql`. That directory is moved out first and moved in last, so an
    interruption never leaves a data directory that looks complete. The directory for the previous data has the
    suffix ".part" until it is complete.
    """
    parts = sorted(glob.glob(os.path.join(paths.aside(), "*.part")))
    target = folder_for_previous_data(parts)
    kept = target.removesuffix(".part")
    move(paths.DATA, target, order=lambda name: name != "mysql")
    for part in {*parts, target}:
        os.rename(part, part.removesuffix(".part"))
    move(incoming(), paths.DATA, order=lambda name: name == "mysql")
    os.chown(paths.DATA, owner.pw_uid, owner.pw_gid)
    os.rmdir(incoming())
    if disposable and not parts:
        shutil.rmtree(kept)
        return ""
    return kept


def folder_for_previous_data(parts: list[str]) -> str:
    """Return the directory that an interrupted run has partly filled, or create a new one.

    A partly filled directory is not used if one of its files would be overwritten.
    """
    if parts and set(os.listdir(parts[-1])).isdisjoint(os.listdir(paths.DATA)):
        return parts[-1]
    folder = os.path.join(paths.aside(), f"before-{time.strftime('%Y%m%dT%H%M%S')}.part")
    os.mkdir(folder, mode=0o700)
    return folder


def move(source: str, target: str, order: Callable[[str], bool]) -> None:
    """Move all data from one directory to another. The names for which `order` returns true are moved last."""
    keep = (paths.aside(), os.path.join(paths.DATA, "lost+found"))
    for name in sorted(os.listdir(source), key=order):
        if os.path.join(source, name) not in keep:
            os.rename(os.path.join(source, name), os.path.join(target, name))
