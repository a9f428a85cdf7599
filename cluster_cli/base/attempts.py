"""Retry an operation until it succeeds or times out."""

import time
from collections.abc import Iterator


def attempts(seconds: float, every: float = 0.5) -> Iterator[None]:
    """Yield immediately, and then after each pause of `every` seconds, until `seconds` have passed.

    >>> [1 for _ in attempts(0)]
    [1]
    """
    end = time.monotonic() + seconds
    yield
    while time.monotonic() < end:
        time.sleep(every)
        yield
