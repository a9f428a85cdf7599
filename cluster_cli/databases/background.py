"""Report progress while a long step runs."""

from collections.abc import Callable
from concurrent.futures import Future, wait
from threading import Thread
from typing import TypeVar

T = TypeVar("T")


def run_with_progress(work: Callable[[], T], report: Callable[[], None], period: float = 1.0) -> T:
    """Run `work` and return its result. Call `report` regularly meanwhile. Errors of both functions propagate.

    If this program is interrupted, it exits without waiting for `work`.
    """
    outcome: Future[T] = Future()

    def run() -> None:
        try:
            outcome.set_result(work())
        except Exception as error:  # the waiting thread raises it
            outcome.set_exception(error)

    Thread(target=run, daemon=True).start()
    while not wait([outcome], timeout=period).done:
        report()
    return outcome.result()
