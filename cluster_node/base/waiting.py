"""Wait for a condition with a time limit."""

import subprocess
import time
from collections.abc import Callable
from typing import Any, TypeVar

from cluster_node.base.commands import stop_process
from cluster_node.base.errors import RefusedError

T = TypeVar("T")
STOP_TIMEOUT = 60.0  # after a failed start, a server has this long to stop before it is killed


def wait_for(
    condition: Callable[[], T | None], seconds: float, failure: str | Callable[[], str], period: float = 0.2
) -> T:
    """Wait until a condition is true, and return the value that `condition` returned.

    Args:
        seconds: The time limit, after which RefusedError is raised.
        failure: The message of that error, or a function that returns the message.
        period: The seconds between two checks.
    """
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise RefusedError(failure if isinstance(failure, str) else failure())
        time.sleep(period)
    return result


def wait_for_start(
    process: subprocess.Popen[Any], connect: Callable[[], T | None], seconds: float, failure: Callable[[], str]
) -> T:
    """Wait until a new server responds, and return the result of `connect`.

    If the server exits, or does not respond within `seconds`, stop it and raise RefusedError.
    """

    def try_connect() -> T | None:
        if not (result := connect()) and process.poll() is not None:
            raise RefusedError(failure())
        return result

    try:
        return wait_for(try_connect, seconds, failure)
    except RefusedError:
        stop_process(process, STOP_TIMEOUT)
        raise
