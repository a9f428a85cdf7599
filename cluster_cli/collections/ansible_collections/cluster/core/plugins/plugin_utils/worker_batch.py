"""Start the workers of a task together, after Ansible's main process has prepared all of them.

After each fork, the first write to each memory page of the main process causes a page fault. Preparing a worker
writes to about 2,000 pages, so a fork between two nodes doubles the cost of preparing the second one.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ansible.executor.process.worker import WorkerProcess


class WorkerBatch:
    """Workers that Ansible has queued, and that have not started yet."""

    def __init__(self) -> None:
        self._workers: list[Any] = []

    @contextmanager
    def collecting(self) -> Iterator[None]:
        """Add the workers that Ansible starts in this block to the batch instead."""
        start = WorkerProcess.start
        WorkerProcess.start = lambda worker: self._workers.append(worker)  # noqa: PLW0108  # only a function is bound
        try:
            yield
        finally:
            WorkerProcess.start = start

    def is_free(self, slot: Any) -> bool:
        """Return whether a slot of Ansible's list of workers has no waiting or running worker."""
        return slot is None or not (slot in self._workers or slot.is_alive())

    def start(self) -> None:
        """Start all workers of the batch."""
        while self._workers:
            self._workers.pop(0).start()
