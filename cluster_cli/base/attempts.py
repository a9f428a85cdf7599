"""Retry an operation until it succeeds or times out."""

import time
from collections.abc import Iterator


def attempts(seconds: float, interval: float = 0.5) -> Iterator[None]:
    """Yield once per attempt: immediately, then after each pause of `interval` seconds, until `seconds` pass.

    >>> [1 for _ in attempts(0)]
    [1]
    """
    end = time.monotonic() + seconds
    yield
    while time.monotonic() < end:
        time.sleep(interval)
        yield
