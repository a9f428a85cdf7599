"""Keep the data files of a former primary when it copies the data of its successor.

Sentinel can turn a primary into a replica at any time, and the copy can replace the files milliseconds later. So a
primary always has hard links to its current files, which need no additional space. If the server then continues
replication without a copy, it has lost nothing, and the links are deleted.
"""

import os
import shutil
import time
from collections.abc import Callable
from pathlib import Path

from cluster_node.redis.connection import Connection
from cluster_node.redis.servers import read_state
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import data_files

# Suffixes for the name of the data directory.
LINKS, NEW_LINKS, KEPT, KEPT_AT_RESYNC = ".as-primary", ".as-primary-new", ".before-", ".before-resync-"
TIME_FORMAT = "%Y%m%dT%H%M%S"


class Keeper:
    """Maintains the links of this node's server. It logs errors, and does not raise them."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.last_error = settings, ""

    def check(self, server: Connection) -> None:
        """Update the links of a primary. Keep or delete the links of a former primary that has synchronized."""
        state = read_state(server)
        try:
            if not state.follows:
                update_links(self.settings, lambda: not read_state(server).follows)
            elif state.linked and os.path.isdir(self.settings.state + LINKS):
                # A full synchronization clears the previous replication ID; a partial one sets it.
                was_replaced = not server.info("replication")["master_replid2"].strip("0")
                (keep_links if was_replaced else delete_links)(self.settings)
        except OSError as error:
            if str(error) != self.last_error:
                print(f"the data files could not be linked: {error}", flush=True)
            self.last_error = str(error)


def update_links(settings: Settings, is_still_primary: Callable[[], bool] = lambda: True) -> None:
    """Link the current data files, unless the server has become a replica, which may have replaced them."""
    if data_files(settings.state) == data_files(settings.state + LINKS):
        return
    new_folder = settings.state + NEW_LINKS
    shutil.rmtree(new_folder, ignore_errors=True)
    link_files(settings, new_folder)
    if is_still_primary():
        delete_links(settings)
        if os.path.isdir(new_folder):
            os.rename(new_folder, settings.state + LINKS)
    shutil.rmtree(new_folder, ignore_errors=True)


def delete_links(settings: Settings) -> None:
    """Delete the links, because the new primary has all writes of this server."""
    shutil.rmtree(settings.state + LINKS, ignore_errors=True)


def keep_links(settings: Settings) -> None:
    """Give the links a permanent name. So that failovers cannot fill the disk, delete older directories.

    The largest one stays, too, because it has the data if a successor was empty.
    """
    newest = Path(settings.state + KEPT_AT_RESYNC + time.strftime(TIME_FORMAT))
    os.rename(settings.state + LINKS, newest)
    print(f"the earlier data of this server is kept in {newest}", flush=True)
    folders = kept_folders(settings, KEPT_AT_RESYNC)
    largest = max(reversed(folders), key=lambda path: sum((path / x).stat().st_size for x in data_files(path)))
    for folder in set(folders) - {newest, largest}:
        shutil.rmtree(folder)
        print(f"deleted {folder}", flush=True)


def kept_folders(settings: Settings, suffix: str = KEPT) -> list[Path]:
    """Return the directories with data that this node's server had earlier, sorted by name."""
    data = Path(settings.state)
    return sorted(data.parent.glob(f"{data.name}{suffix}*"))


def preserve_data(settings: Settings) -> str:
    """Hard-link the data files into a new directory that is never deleted automatically, and return its path."""
    folder = settings.state + KEPT + time.strftime(TIME_FORMAT)
    link_files(settings, folder)
    if os.path.isdir(folder):
        print(f"the data of this node is kept in {folder}", flush=True)
    return folder


def link_files(settings: Settings, folder: str) -> None:
    """Hard-link the data files into a directory. If there are none, the directory is not created."""
    for name in data_files(settings.state):
        Path(folder, name).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        os.link(Path(settings.state, name), Path(folder, name))
