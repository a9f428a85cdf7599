"""End quietly when the program that reads standard output has ended, as in `cluster logs | head`."""

import os
import select
import sys
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def reader_may_end() -> Iterator[None]:
    """End the block quietly when the program that reads standard output has ended.

    Any other broken pipe, for example of a connection, remains an error.
    """
    try:
        yield
    except BrokenPipeError:
        if not reader_ended():
            raise


def reader_ended() -> bool:
    """Return whether the reader of standard output has ended. If so, further output is discarded."""
    output = select.poll()
    output.register(sys.stdout.fileno(), 0)  # poll(2) reports errors even with an empty event mask
    if not any(events & (select.POLLERR | select.POLLHUP) for _, events in output.poll(0)):
        return False
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return True
