"""Start the workers of a task together, after Ansible's main process has prepared all of them.

After each fork, the first write to each memory page of the main process causes a page fault. Preparing a worker
writes to about 2,000 pages. In a batch, these faults occur once for each task instead of once for each node.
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
        # The lambda is needed: Python would not pass the worker to the bound method `append`.
        WorkerProcess.start = lambda worker: self._workers.append(worker)  # noqa: PLW0108
        try:
            yield
        finally:
            WorkerProcess.start = start

    def is_free(self, slot: Any) -> bool:
        """Return whether Ansible can use a worker slot. It cannot if the worker in it is waiting or running."""
        return slot is None or not (slot in self._workers or slot.is_alive())

    def start(self) -> None:
        """Start all workers of the batch."""
        while self._workers:
            self._workers.pop(0).start()
