"""Start the workers of a task together, after Ansible's main process has prepared all of them.

The purpose is to reduce page faults. Starting a worker forks the main process. After each fork, the first write
to each memory page of the main process causes a page fault, and preparing the next worker writes to about 2,000
pages. With batching, these faults occur once per task instead of once per node.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ansible.executor.process.worker import WorkerProcess


class WorkerBatch:
    """The workers that Ansible has queued but that have not started yet."""

    def __init__(self) -> None:
        self._workers: list[Any] = []

    @contextmanager
    def collecting(self) -> Iterator[None]:
        """During the block, add each new worker to the batch instead of letting Ansible start it."""
        original_start = WorkerProcess.start
        # The lambda is needed because Python would not pass the worker to the bound method `append`.
        WorkerProcess.start = lambda worker: self._workers.append(worker)  # noqa: PLW0108
        try:
            yield
        finally:
            WorkerProcess.start = original_start

    def is_free(self, slot: Any) -> bool:
        """Return whether a worker slot is free, which means that it holds no queued or running worker."""
        return slot is None or not (slot in self._workers or slot.is_alive())

    def start(self) -> None:
        """Start all workers of the batch."""
        while self._workers:
            self._workers.pop(0).start()
