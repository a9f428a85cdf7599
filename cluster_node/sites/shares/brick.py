"""Control this node's GlusterFS brick of a share that has two sites."""

import os
import signal
from contextlib import suppress
from pathlib import Path

from cluster_node.glusterfs import gate
from cluster_node.glusterfs.copies import brick_pid, process_age
from cluster_node.glusterfs.marks import Mark, read_mark
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares.folders import SAVED_FOLDER

START_SECONDS = 2.0  # SIGHUP would kill a brick that has only just started


class Brick:
    """Makes the brick writable ("open") or read-only ("closed").

    Attributes:
        last_signal: The brick's process ID and the value of `is_open` at the time of the last SIGHUP.
    """

    def __init__(self, pair: SharePair) -> None:
        self.name, self.folder = pair.site, f"{pair.folder}/{pair.site}/brick"
        self.last_signal: tuple[int, bool] | None = None

    def is_up(self) -> bool:
        """Return whether the brick is running and has had time to start."""
        pid = brick_pid(self.name)
        return pid is not None and process_age(pid) >= START_SECONDS

    def set_open(self, is_open: bool, until: float | None = None) -> bool:
        """Make the brick accept or refuse writes. `until` is when the permission to write expires.

        A running brick applies the change only on SIGHUP. Return False if that signal could not be sent yet.
        """
        if gate.set_writable(self.name, is_open, until):
            self.last_signal = None
        pid = brick_pid(self.name)
        if pid and (pid, is_open) != self.last_signal and process_age(pid) >= START_SECONDS:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGHUP)
            self.last_signal = pid, is_open
        return pid is None or (pid, is_open) == self.last_signal

    def is_guarded(self) -> bool:
        """Return whether `set_open` has an effect. It has none until the role `glusterfs` sets up the volume."""
        return gate.is_read_only_by_default(self.name)

    def mark(self) -> Mark | None:
        """Return the mark, an attribute that records which site wrote the files.

        The mark can be outdated while GlusterFS is healing this brick.
        """
        return read_mark(self.folder)

    def saved(self) -> tuple[str, ...]:
        """Return the names of the directories in which rsync has backed up the files that it replaced."""
        return tuple(sorted(path.name for path in Path(self.folder, SAVED_FOLDER).glob("*")))
