"""Wait for work whose duration depends on the amount of data."""

import time
from collections.abc import Callable

from cluster_node.base.errors import RefusedError


def wait_while_advancing(
    is_done: Callable[[], object],
    progress: Callable[[], object],
    seconds: float,
    failure: Callable[[], str],
    period: float = 0.2,
) -> None:
    """Wait until `is_done` returns a true value.

    Raises RefusedError with the message from `failure` if `progress` returns the same value for `seconds`.
    """
    last, deadline = None, time.monotonic() + seconds
    while not is_done():
        if (current := progress()) != last:
            last, deadline = current, time.monotonic() + seconds
        elif time.monotonic() > deadline:
            raise RefusedError(failure())
        time.sleep(period)
