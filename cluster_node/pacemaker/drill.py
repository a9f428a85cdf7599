"""The test client of a group's file system in `cluster drill`. It runs on all of the group's nodes.

The setting `folder` is a directory in the file system, so it exists only on the node that has mounted it.
"""

import os
import shutil
from collections.abc import Sequence
from glob import glob
from pathlib import Path

from cluster_node.base.commands import run
from cluster_node.drill.entries import Settings, Store


class Entries(Store):
    """The lines of one file for each node."""

    writers, back_off, is_local = 1, 0.1, True

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        os.stat(settings["folder"])
        self.prefix = f"{settings['folder']}/{settings['mark']}-"

    def write(self, number: int) -> None:
        """Append a line, and sync it. Another process does that, because Pacemaker kills those with open files."""
        path = self.prefix + self.settings["node"]
        is_new = not os.path.exists(path)
        run("dd", f"of={path}", "oflag=append", "conv=notrunc,fsync", "status=none", stdin=f"\n{number} synced")
        if is_new:
            run("sync", self.settings["folder"])

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the numbers in the files of all nodes."""
        rows = (line.split() for path in glob(f"{self.prefix}*") for line in Path(path).read_bytes().splitlines())
        return [int(row[0]) for row in rows if row and row[0].isdigit()]

    def remove(self, _numbers: Sequence[int]) -> None:
        """Remove the directory, with the files of all drills."""
        shutil.rmtree(self.settings["folder"])
