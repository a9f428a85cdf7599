"""Signals that end a run. Each raises KeyboardInterrupt, so that the run cleans up."""

import os
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from types import FrameType

from cluster_cli.runs.supervise import parents

ENDINGS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
Handler = Callable[[int, FrameType | None], None]


@contextmanager
def ends_cleanly() -> Iterator[None]:
    """Interrupt this block on any signal of ENDINGS, as Ctrl-C does."""
    with replaced(interrupt):
        yield


@contextmanager
def replaced(handler: Handler) -> Iterator[None]:
    """Use `handler` for the signals in ENDINGS during the block. An ignored SIGHUP stays ignored, for nohup(1)."""
    before = {number: signal.getsignal(number) for number in ENDINGS}
    if before[signal.SIGHUP] is signal.SIG_IGN:
        del before[signal.SIGHUP]
    for number in before:
        signal.signal(number, handler)
    try:
        yield
    finally:
        for number, old in before.items():
            signal.signal(number, old)


def interrupt(number: int, _frame: FrameType | None) -> None:
    """Terminate child processes, as a terminal does on Ctrl-C, and raise KeyboardInterrupt."""
    if number == signal.SIGHUP:
        leave_terminal()
    for child in children_in_group():
        with suppress(ProcessLookupError):
            os.kill(child, signal.SIGTERM)
    raise KeyboardInterrupt


def children_in_group() -> list[int]:
    """Return the children in this process's group. Those in another group are left to finish."""
    found = [pid for pid, parent in parents() if parent == os.getpid()]
    return [pid for pid in found if group_of(pid) == os.getpgrp()]


def group_of(pid: int) -> int:
    """Return the process group of a process, 0 when it has ended."""
    with suppress(ProcessLookupError):
        return os.getpgid(pid)
    return 0


def leave_terminal() -> None:
    """Redirect output from a closed terminal to /dev/null: every write would fail."""
    nowhere = os.open(os.devnull, os.O_RDWR)
    for stream in (sys.stdout, sys.stderr):
        if stream.isatty():
            os.dup2(nowhere, stream.fileno())
    os.close(nowhere)
