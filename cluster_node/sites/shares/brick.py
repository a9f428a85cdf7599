"""This node's copy (brick) of a share with two sites."""

import os
import signal
from contextlib import suppress
from pathlib import Path

from cluster_node.glusterfs import gate
from cluster_node.glusterfs.copies import age, process_of
from cluster_node.glusterfs.marks import Mark, read_mark
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares.folders import SAVED

START_SECONDS = 2.0  # SIGHUP would kill a brick that has only just started


class Brick:
    """Opens and closes the brick for writes.

    Attributes:
        told: The process ID and the open state at the last SIGHUP.
    """

    def __init__(self, pair: SharePair) -> None:
        self.name, self.folder = pair.site, f"{pair.folder}/{pair.site}/brick"
        self.told: tuple[int, bool] | None = None

    def is_up(self) -> bool:
        """Return whether the brick runs, and has had time to start."""
        process = process_of(self.name)
        return process is not None and age(process) >= START_SECONDS

    def set_open(self, is_open: bool, until: float | None = None) -> bool:
        """Let the brick take writes or refuse them. Return False if the running brick has not been told yet."""
        if gate.set_open(self.name, is_open, until):
            self.told = None
        process = process_of(self.name)
        if process and (process, is_open) != self.told and age(process) >= START_SECONDS:
            with suppress(ProcessLookupError):
                os.kill(process, signal.SIGHUP)
            self.told = process, is_open
        return process is None or (process, is_open) == self.told

    def is_guarded(self) -> bool:
        """Return whether `set_open` has an effect. It has none until role glusterfs has prepared the volume."""
        return gate.is_guarded(self.name)

    def mark(self) -> Mark | None:
        """Return the mark. It can be outdated while the brick heals."""
        return read_mark(self.folder)

    def saved(self) -> tuple[str, ...]:
        """Return the names of the directories with saved files."""
        return tuple(sorted(path.name for path in Path(self.folder, SAVED).glob("*")))
