"""Report progress while a long step runs."""

from collections.abc import Callable
from concurrent.futures import Future, wait
from threading import Thread


def run_with_progress[T](work: Callable[[], T], report: Callable[[], None], interval: float = 1.0) -> T:
    """Run `work` and return its result. Meanwhile, call `report` every `interval` seconds.

    Exceptions from either function propagate. If this program is interrupted, it exits without waiting for `work`.
    """
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except Exception as error:  # the calling thread re-raises the error
            future.set_exception(error)

    Thread(target=run, daemon=True).start()
    while not wait([future], timeout=interval).done:
        report()
    return future.result()
