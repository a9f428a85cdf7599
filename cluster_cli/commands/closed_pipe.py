"""Exit quietly if the program that reads standard output has exited, as in `cluster logs | head`."""

import os
import select
import sys
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def ignore_closed_stdout() -> Iterator[None]:
    """Suppress BrokenPipeError in the block if the program that reads standard output has exited.

    Any other broken pipe, such as a closed connection, remains an error.
    """
    try:
        yield
    except BrokenPipeError:
        if not handle_closed_stdout():
            raise


def handle_closed_stdout() -> bool:
    """Return whether the reader of standard output has exited. If it has, send further output to /dev/null."""
    poller = select.poll()
    poller.register(sys.stdout.fileno(), 0)  # poll(2) reports errors even with an empty event mask
    if not any(events & (select.POLLERR | select.POLLHUP) for _, events in poller.poll(0)):
        return False
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return True
