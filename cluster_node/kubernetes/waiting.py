"""Repeat requests while the control plane elects a leader or restarts a server."""

import time
from collections.abc import Callable
from typing import TypeVar

from cluster_node.base.errors import RefusedError

T = TypeVar("T")


def retry(action: Callable[[], T], seconds: float = 60.0, period: float = 0.5) -> T:
    """Return the result of an action. Repeat it while it raises RefusedError, and raise the last error."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return action()
        except RefusedError:
            if time.monotonic() >= deadline:
                raise
        time.sleep(period)
