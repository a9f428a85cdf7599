"""Keep the relay log of a delayed replica from before its restart, until it has received those changes again.

The replica has acknowledged these changes, and its source may never return. So it reports them as received, and a
failover that needs them applies them.
"""

import os
import shutil
from pathlib import Path

from cluster_node.base.files import write_atomically
from cluster_node.mariadb import gtid
from cluster_node.replication import paths
from cluster_node.replication.mariadb import relay_log


def folder() -> Path:
    """Return the directory that holds the saved relay log."""
    return Path(paths.aside_folder(), "relay")


def files() -> list[str]:
    """Return the files of the saved relay log, in order."""
    return sorted(map(str, folder().glob("relay.*")))


def position() -> str:
    """Return the GTID of the last saved transaction, or "" if there is none."""
    try:
        return (folder() / "position").read_text(encoding="utf-8")
    except FileNotFoundError:
        return ""


def save() -> None:
    """Save the relay log as hard links, which survive when the server deletes the original files.

    A log that was saved earlier is kept if it has later transactions.
    """
    names = relay_log.files()
    last = relay_log.last_transaction(names)
    if not last or not gtid.reaches(last, position()):
        return
    new_folder = folder().with_suffix(".new")
    shutil.rmtree(new_folder, ignore_errors=True)
    new_folder.mkdir(mode=0o700, parents=True)
    for name in names:
        os.link(name, new_folder / os.path.basename(name))
    write_atomically(new_folder / "position", last, 0o600)
    delete()
    new_folder.rename(folder())


def delete_if_reached(reached: str) -> None:
    """Delete the saved log if the replica has received or applied all its transactions."""
    if (saved := position()) and gtid.reaches(reached, saved):
        delete()


def delete() -> None:
    """Delete the saved log."""
    shutil.rmtree(folder(), ignore_errors=True)
