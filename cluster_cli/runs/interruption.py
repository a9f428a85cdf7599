"""Handle the signals that stop a run. Each signal raises KeyboardInterrupt, so that the run cleans up."""

import os
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from types import FrameType

from cluster_cli.runs.supervise import process_parents

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
Handler = Callable[[int, FrameType | None], None]


@contextmanager
def interrupt_on_signals() -> Iterator[None]:
    """Make SIGINT, SIGTERM and SIGHUP interrupt the block, as Ctrl-C does."""
    with use_signal_handler(interrupt):
        yield


@contextmanager
def use_signal_handler(handler: Handler) -> Iterator[None]:
    """Use `handler` for STOP_SIGNALS during the block. An ignored SIGHUP stays ignored, so that nohup(1) works."""
    old_handlers = {number: signal.getsignal(number) for number in STOP_SIGNALS}
    if old_handlers[signal.SIGHUP] is signal.SIG_IGN:
        del old_handlers[signal.SIGHUP]
    for number in old_handlers:
        signal.signal(number, handler)
    try:
        yield
    finally:
        for number, old_handler in old_handlers.items():
            signal.signal(number, old_handler)


def interrupt(number: int, _frame: FrameType | None) -> None:
    """Terminate child processes, as a terminal does on Ctrl-C, and raise KeyboardInterrupt."""
    if number == signal.SIGHUP:
        redirect_terminal_output()
    for child in children_in_group():
        with suppress(ProcessLookupError):
            os.kill(child, signal.SIGTERM)
    raise KeyboardInterrupt


def children_in_group() -> list[int]:
    """Return the child processes that an interruption terminates: those in the process group of this process.

    Children in other process groups are allowed to finish.
    """
    children = [pid for pid, parent in process_parents() if parent == os.getpid()]
    return [pid for pid in children if process_group(pid) == os.getpgrp()]


def process_group(pid: int) -> int:
    """Return the process group of a process, or 0 if the process has exited."""
    with suppress(ProcessLookupError):
        return os.getpgid(pid)
    return 0


def redirect_terminal_output() -> None:
    """After the terminal was closed, redirect its output to /dev/null. Otherwise every write would fail."""
    devnull = os.open(os.devnull, os.O_RDWR)
    for descriptor in filter(os.isatty, (1, 2)):
        os.dup2(devnull, descriptor)
    os.close(devnull)
