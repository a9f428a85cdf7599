"""File locks that coordinate the processes on one node."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from fcntl import LOCK_EX, LOCK_NB, LOCK_SH, flock
from pathlib import Path

from cluster_node.base.errors import BusyError


@contextmanager
def hold_lock(path: str | Path, *, shared: bool = False, wait: bool = True) -> Iterator[None]:
    """Hold a lock on a file, which is created if it is missing. The lock is also released if the process dies.

    Args:
        shared: Whether to take a shared lock, which several processes can hold at once.
        wait: Whether to wait if another process holds the lock. If false, BusyError is raised instead.
    """
    os.makedirs(os.path.dirname(path) or ".", exist_ok=True)
    with open(path, "a", encoding="utf-8") as file:
        try:
            flock(file, (LOCK_SH if shared else LOCK_EX) | (0 if wait else LOCK_NB))
        except BlockingIOError as error:
            raise BusyError(f"another process holds the lock {path}; try again when it has finished") from error
        yield
