"""Let Ansible's main process sleep until a worker sends a result. By default, it polls for results."""

from __future__ import annotations

from collections import deque
from threading import Condition
from typing import Any


class ResultQueue(deque[Any]):
    """A replacement for the `deque` to which a background thread of Ansible appends the results of tasks."""

    def __init__(self) -> None:
        super().__init__()
        self._appended = Condition()

    def append(self, result: Any) -> None:
        """Add a result, and wake the waiting thread."""
        with self._appended:
            super().append(result)
            self._appended.notify()

    def wait(self, seconds: float) -> None:
        """Wait until the queue has a result, or until the time is up."""
        with self._appended:
            self._appended.wait_for(lambda: len(self) > 0, seconds)
